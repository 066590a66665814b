#pragma once

#include "ddl/objects/definitions.h"
#include "ddl/objects/object_kind.h"
#include "functions/type_functions.h"

// Helpers for the DDL of the kinds in catalog/handler_descriptors.h.
namespace aerolith {

inline constexpr Oid kInternalPseudoType = 2281;

/// Returns the built-in support function with this name, or null.
inline const TypeFunction* built_in_handler(const QualifiedName& name) {
    const bool is_built_in = name.schema.empty() || name.schema == "pg_catalog";
    return is_built_in ? find_type_function(name.name) : nullptr;
}

/// Implements ObjectKind::missing for a kind whose built-in objects cannot be changed.
template <class Descriptor>
Error missing_or_built_in(const ObjectLookup& lookup) {
    const QualifiedName name(lookup.reference.name);
    if ((name.schema.empty() || name.schema == "pg_catalog") && Descriptor::is_built_in(name.name))
        return not_supported(fmt::format("changing a built-in {}", Descriptor::kWords));
    return missing_by_name(lookup);
}

/// Stores a new object. Fails with 42710 if a built-in or user-defined object has its name.
template <class Descriptor>
Status put_handler_object(Descriptor& object, StatementContext& context) {
    const bool is_taken = (object.schema == kInvalidOid || object.schema == kPgCatalogSchema) &&
                          Descriptor::is_built_in(object.name);
    if (!is_taken && TRY(put_new_object(object, context))) return {};
    return duplicate_object(Descriptor::kWords, object.name);
}

}  // namespace aerolith
