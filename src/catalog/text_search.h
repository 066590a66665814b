#pragma once

#include "catalog/catalog.h"

// Lookup of built-in and user-defined text search configurations and dictionaries. The parameter `type` selects the
// kind: fts::kRegconfig or fts::kRegdictionary.
namespace aerolith {

/// Returns the OID of a text search configuration (`type` is fts::kRegconfig) or dictionary (fts::kRegdictionary), or
/// kInvalidOid if it does not exist. Uses `search_path` if `schema` is empty.
Oid find_text_search_object(Oid type, std::string_view schema, std::string_view name,
                            const Catalog& catalog, std::span<const Oid> search_path);
/// Like find_text_search_object(), for a possibly qualified name. Fails with 42704 if the object does not exist, or
/// with 3F000 if the schema does not.
Result<Oid> get_text_search_object(Oid type, std::span<const std::string> name,
                                   const Catalog& catalog, std::span<const Oid> search_path);
/// Returns the OID, schema and name of a text search configuration (`type` is fts::kRegconfig) or dictionary
/// (fts::kRegdictionary), or nullopt if it does not exist.
std::optional<ObjectHead> text_search_head(Oid type, Oid oid, const Catalog& catalog);

/// Returns the dictionary, ready for use. Fails with 42P17 if dictionaries refer to each other in a cycle or are nested
/// more than 16 deep.
Result<fts::DictionaryPtr> load_dictionary(Oid oid, const Catalog& catalog, EvalContext& context);
Result<fts::ConfigurationPtr> load_configuration(Oid oid, const Catalog& catalog,
                                                 EvalContext& context);

}  // namespace aerolith
