#pragma once

#include <mutex>

#include "catalog/descriptors.h"
#include "catalog/stored_field.h"
#include "functions/full_text/configuration.h"

namespace aerolith {

struct DictionaryDescriptor : ObjectHead {
    // Identifies this kind of object in storage keys; never change it
    static constexpr char kClass = 'D';
    static constexpr Oid kCatalog = 3600;  // pg_ts_dict
    static constexpr Oid kRegType = fts::kRegdictionary;
    static constexpr std::string_view kWords = "text search dictionary";

    fts::DictionarySource source;
    Oid user_template = kInvalidOid;  ///< a TextTemplateDescriptor that stands for `source.kind`

    std::vector<Oid> needs() const { return {source.inner, user_template}; }
    void visit_oids(auto&& visit) { visit(source.inner, user_template); }
    void map_fields(auto& mapper) { STORED_FIELD(source), STORED_FIELD(user_template); }
};

/// A user-defined text search dictionary, which is built on first use. Thread-safe.
class UserDictionary {
  public:
    explicit UserDictionary(DictionaryDescriptor made) : descriptor(std::move(made)) {}

    /// Returns the dictionary, building it on first use or when `inner` has changed. `inner` is the current version of
    /// the subdictionary (`descriptor.source.inner`), such as the one that a thesaurus uses.
    Result<fts::DictionaryPtr> load(const fts::DictionaryPtr& inner, EvalContext& context) const;

    const DictionaryDescriptor descriptor;

  private:
    mutable std::mutex mutex_;
    mutable fts::DictionaryPtr loaded_, inner_;
};

struct ConfigurationDescriptor : ObjectHead {
    // Identifies this kind of object in storage keys; never change it
    static constexpr char kClass = 'C';
    static constexpr Oid kCatalog = 3602;  // pg_ts_config
    static constexpr Oid kRegType = fts::kRegconfig;
    static constexpr std::string_view kWords = "text search configuration";

    std::vector<fts::Mapping> mappings;
    Oid user_parser = kInvalidOid;  ///< a TextParserDescriptor; kInvalidOid: the default parser

    std::vector<Oid> needs() const {
        std::vector<Oid> all{user_parser};
        for (const fts::Mapping& mapping : mappings) all.push_back(mapping.dictionary);
        return all;
    }
    void visit_oids(auto&& visit) { visit(mappings, user_parser); }
    void map_fields(auto& mapper) { STORED_FIELD(mappings), STORED_FIELD(user_parser); }
};

}  // namespace aerolith
