#pragma once

#include <mutex>

#include "catalog/descriptors.h"
#include "functions/full_text/configuration.h"

namespace aerolith {

struct DictionaryDescriptor : ObjectHead {
    static constexpr char kClass = 'D';    // on disk: never change
    static constexpr Oid kCatalog = 3600;  // pg_ts_dict
    static constexpr Oid kRegType = fts::kRegdictionary;
    static constexpr std::string_view kWords = "text search dictionary";

    fts::DictionarySource source;

    std::vector<Oid> needs() const { return {source.inner}; }
};

/// A dictionary of the catalog, which is made when it is first used. Thread-safe.
class OwnDictionary {
  public:
    explicit OwnDictionary(DictionaryDescriptor made) : descriptor(std::move(made)) {}

    /// `inner`: what `source.inner` is now.
    Result<fts::DictionaryPtr> load(const fts::DictionaryPtr& inner, EvalContext& context) const;

    const DictionaryDescriptor descriptor;

  private:
    mutable std::mutex mutex_;
    mutable fts::DictionaryPtr loaded_, inner_;
};

struct ConfigurationDescriptor : ObjectHead {
    static constexpr char kClass = 'C';    // on disk: never change
    static constexpr Oid kCatalog = 3602;  // pg_ts_config
    static constexpr Oid kRegType = fts::kRegconfig;
    static constexpr std::string_view kWords = "text search configuration";

    std::vector<fts::Mapping> mappings;

    std::vector<Oid> needs() const {
        std::vector<Oid> all;
        all.reserve(mappings.size());
        for (const fts::Mapping& mapping : mappings) all.push_back(mapping.dictionary);
        return all;
    }
};

}  // namespace aerolith
