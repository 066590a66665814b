#pragma once

#include "catalog/catalog.h"

namespace aerolith {

/// Returns the object that the unqualified `name` denotes, ignoring temporary schemas. Returns null if there is none,
/// or if the search path finds a built-in object of that kind first.
template <class Object>
std::shared_ptr<const Object> find_on_path(std::string_view name, std::span<const Oid> path,
                                           const Catalog& catalog) {
    for (const Oid schema : path) {
        if constexpr (requires { Object::is_built_in(name); })
            if (schema == kPgCatalogSchema && Object::is_built_in(name)) return nullptr;
        auto found = catalog.objects<Object>().find(schema, name);
        if (found && !catalog.schema(schema)->name.starts_with(kTemporarySchema)) return found;
    }
    return nullptr;
}

/// Returns whether `object` exists, but find_on_path() does not find it. Only for kinds without overloaded names.
bool is_hidden(Oid object, std::span<const Oid> path, const Catalog& catalog);

/// Returns the schema and current SQL name of the collation whose Collation::name is `key`.
ObjectHead collation_head(std::string_view key, const Catalog& catalog);

}  // namespace aerolith
