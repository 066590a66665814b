#pragma once

#include <array>

#include "functions/full_text/dictionaries/dictionary.h"
#include "functions/full_text/dictionaries/source.h"
#include "functions/full_text/tokenizer.h"
#include "types/full_text/languages.h"

namespace aerolith::fts {

/// A row of pg_ts_config_map; those of one kind are asked in their order.
struct Mapping {
    TokenKind kind = TokenKind::kNone;
    Oid dictionary = kInvalidOid;
};

/// A text search configuration, ready for use. Immutable.
struct Configuration {
    struct Asked {
        Oid oid;
        DictionaryPtr dictionary;
    };
    using Find = std::function<Result<DictionaryPtr>(Oid dictionary)>;
    static Result<std::shared_ptr<const Configuration>> of(std::span<const Mapping> mappings,
                                                           const Find& find);

    /// None: such tokens are left out.
    const std::vector<Asked>& asked_for(TokenKind kind) const {
        return by_kind[static_cast<std::size_t>(kind)];
    }

    std::array<std::vector<Asked>, std::size(kTokenTypes) + 1> by_kind;
};
using ConfigurationPtr = std::shared_ptr<const Configuration>;

// What is built in, as in PostgreSQL. 42704: there is no such one.
std::vector<Mapping> mappings_of(const Language& language);
DictionarySource source_of(const Language& language);
Result<ConfigurationPtr> built_in_configuration(Oid oid, EvalContext& context);
Result<DictionaryPtr> built_in_dictionary(Oid oid, EvalContext& context);
/// A word on each line; empty: the language has none.
std::string_view built_in_stop_words(std::string_view language);

/// The one that default_text_search_config names.
Result<Oid> default_configuration(EvalContext& context);

}  // namespace aerolith::fts
