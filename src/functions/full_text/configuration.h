#pragma once

#include <array>

#include "functions/full_text/dictionaries/dictionary.h"
#include "functions/full_text/dictionaries/source.h"
#include "functions/full_text/tokenizer.h"
#include "types/full_text/languages.h"

namespace aerolith::fts {

/// A row of pg_ts_config_map. The dictionaries of a token type are consulted in the order of their mappings.
struct Mapping {
    TokenKind kind = TokenKind::kNone;
    Oid dictionary = kInvalidOid;
};

/// A text search configuration, ready for use. Immutable.
struct Configuration {
    /// A dictionary that is consulted for a token type.
    struct MappedDictionary {
        Oid oid;
        DictionaryPtr dictionary;
    };
    using Find = std::function<Result<DictionaryPtr>(Oid dictionary)>;
    /// Builds a configuration from `mappings`, loading each dictionary with `find`.
    static Result<std::shared_ptr<const Configuration>> of(std::span<const Mapping> mappings,
                                                           const Find& find);

    /// Returns the dictionaries for a token type, in order. If there are none, such tokens are ignored.
    const std::vector<MappedDictionary>& dictionaries_for(TokenKind kind) const {
        return by_kind[static_cast<std::size_t>(kind)];
    }

    std::array<std::vector<MappedDictionary>, std::size(kTokenTypes) + 1> by_kind;
};
using ConfigurationPtr = std::shared_ptr<const Configuration>;

// The built-in configurations and dictionaries, as in PostgreSQL. Lookups of an unknown OID fail with 42704.
std::vector<Mapping> mappings_of(const Language& language);
DictionarySource source_of(const Language& language);
Result<ConfigurationPtr> built_in_configuration(Oid oid, EvalContext& context);
Result<DictionaryPtr> built_in_dictionary(Oid oid, EvalContext& context);
/// Returns the stop words of a language, one per line, or an empty string if it has none.
std::string_view built_in_stop_words(std::string_view language);

/// Returns the OID of the configuration named by default_text_search_config.
Result<Oid> default_configuration(EvalContext& context);

}  // namespace aerolith::fts
