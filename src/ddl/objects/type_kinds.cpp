#include "ddl/catalog/schema_lookup.h"
#include "ddl/objects/object_kind.h"
#include "types/type_info.h"

// Lookup of the types and domains that DDL statements name.
namespace aerolith {
namespace {

FoundObject find_type_object(const ObjectLookup& lookup) {
    const auto& [kind, reference, context] = lookup;
    const ast::ObjectName& name = reference.name;
    const Catalog& catalog = context.catalog();
    TypePtr found;
    if (name.qualified()) {
        const SchemaDescriptor* schema = find_qualifier(name.parts[name.parts.size() - 2], context);
        if (schema) found = catalog.types().find(schema->oid, name.base());
    } else {
        for (Oid schema : context.search_path())
            if (!found) found = catalog.types().find(schema, name.base());
    }
    if (!found) return std::optional<SchemaObject>();
    if (kind.type == ast::ObjectType::kDomain && found->kind != 'd')
        return error(SqlState::kWrongObjectType, "\"{}\" is not a domain", written_name(name));
    return std::optional(object_of(*found, context));
}

Status drop_missing_type(const ObjectLookup& lookup, bool if_exists) {
    const TypeInfo* type = find_type_by_name(lookup.reference.name.base());
    if (!type) return drop_missing_object(lookup, if_exists);
    return required_by_system("type " + format_type({type->oid}));
}

}  // namespace

std::vector<ObjectKind> kinds_of(std::type_identity<TypeDescriptor>) {
    return {{ast::ObjectType::kType, "TYPE", "type", find_type_object, missing_by_name,
             drop_missing_type},
            {ast::ObjectType::kDomain, "DOMAIN", "type", find_type_object, missing_by_name,
             drop_missing_type}};
}

}  // namespace aerolith
