#pragma once

#include "catalog/catalog.h"

/// Text search configurations and dictionaries, built in or of one's own. `type` says which of the
/// two is meant: fts::kRegconfig or fts::kRegdictionary.
namespace aerolith {

/// `schema` empty: by the search path. Invalid: there is none.
Oid find_text_search_object(Oid type, std::string_view schema, std::string_view name,
                            const Catalog& catalog, std::span<const Oid> search_path);
/// The same by the parts of a name: 42704, 3F000.
Result<Oid> get_text_search_object(Oid type, std::span<const std::string> name,
                                   const Catalog& catalog, std::span<const Oid> search_path);
/// OID, schema and name; nothing: there is none.
std::optional<ObjectHead> text_search_head(Oid type, Oid oid, const Catalog& catalog);

Result<fts::DictionaryPtr> load_dictionary(Oid oid, const Catalog& catalog, EvalContext& context);
Result<fts::ConfigurationPtr> load_configuration(Oid oid, const Catalog& catalog,
                                                 EvalContext& context);

}  // namespace aerolith
