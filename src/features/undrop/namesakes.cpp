#include "features/undrop/namesakes.h"

namespace aerolith {
namespace {

/// Identifies an object of any kind. `kind` is the OID of its system table, or 0 for a relation or type, because a
/// relation's name is also that of a type.
struct NamedObject {
    Oid oid, descriptor, schema, owner, kind;
    std::string_view name;
};

void for_each_named(const Catalog& catalog, const auto& visit) {
    for (const auto& [oid, relation] : catalog.relations()) {
        for (Oid each : {oid, relation->row_type, relation->row_array})
            visit(NamedObject{each, oid, relation->schema, relation->owner, 0, relation->name});
    }
    catalog.for_each_object([&]<class Descriptor>(const Descriptor& object) {
        if constexpr (std::is_same_v<Descriptor, TypeDescriptor>) {
            for (Oid each : {object.oid, object.array, object.relation})
                visit(NamedObject{each, object.oid, object.schema, object.owner, 0, object.name});
        } else {
            visit(NamedObject{object.oid, object.oid, object.schema, object.owner,
                              Descriptor::kCatalog, object.name});
        }
    });
}

}  // namespace

Status check_name_not_hijacked(Oid object, const PastTables& past, const Catalog& now) {
    const RelationPtr relation = past.catalog->relation(object);
    const bool returns = past.has(object) || (relation && relation->sequence &&
                                              past.has(relation->sequence->owner_table));
    if (object == kInvalidOid || returns) return {};
    std::optional<NamedObject> old;
    for_each_named(*past.catalog, [&](const NamedObject& each) {
        if (each.oid == object) old = each;
    });
    const SchemaDescriptor* old_schema = old ? past.catalog->schema(old->schema) : nullptr;
    const SchemaDescriptor* schema = old_schema ? now.find_schema(old_schema->name) : nullptr;
    if (!schema) return {};
    const RoleDescriptor* owner = past.role_now(old->owner, now);
    // By renaming a schema, its owner can give the name to a superuser's object.
    const RoleDescriptor* schema_owner = now.role(schema->owner);
    const bool trusts_superusers = !past.is_of_this_cluster || schema->oid == old->schema ||
                                   (schema_owner && schema_owner->superuser);
    bool is_foreign = false;
    for_each_named(now, [&](const NamedObject& each) {
        if (each.oid == kInvalidOid || each.schema != schema->oid || each.kind != old->kind ||
            each.name != old->name)
            return;
        const RoleDescriptor* holder = now.role(each.owner);
        // Beside the function itself, an overload can fit the call better.
        const bool is_itself = past.is_of_this_cluster && each.descriptor == old->descriptor;
        is_foreign |= !is_itself &&
                      (!holder || (holder != owner && !(holder->superuser && trusts_superusers)));
    });
    if (!is_foreign) return {};
    return error(SqlState::kInsufficientPrivilege,
                 "the name \"{}.{}\" now belongs to an object of another role", schema->name,
                 old->name);
}

Status check_name_not_hijacked(const StoredTree& tree, const PastTables& past, const Catalog& now) {
    if (!tree) return {};
    Oid previous = kInvalidOid;
    for (const ObjectUse& use : tree->uses)
        if (use.object != std::exchange(previous, use.object))
            TRY(check_name_not_hijacked(use.object, past, now));
    return {};
}

}  // namespace aerolith
