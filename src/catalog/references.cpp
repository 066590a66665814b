#include "catalog/references.h"

#include "catalog/tree_owners.h"
#include "catalog/user_index_methods.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

void add_referenced_type(Oid type, References& to) {
    if (type >= kFirstUserOid) to.required.insert(type);
}

void add_referenced_columns(const std::vector<ColumnDescriptor>& columns, References& to) {
    for (const ColumnDescriptor& column : columns) {
        if (column.dropped) continue;
        add_referenced_type(column.type.oid, to);
        to.required.insert(user_collation_oid(column.collation));
    }
}

void add_tree_uses(const StoredTree& tree, References& to) {
    if (!tree) return;
    for (const ObjectUse& use : tree->uses) {
        to.others.insert(use.object);
        to.in_trees.insert(use.object);
    }
}

}  // namespace

References references_of(Oid object, const Catalog& catalog) {
    References found;
    if (const RelationPtr relation = catalog.relation(object)) {
        found.required.insert({relation->schema, relation->access_method});
        add_referenced_columns(relation->columns, found);
        add_referenced_type(relation->of_type, found);
        found.others.insert(relation->parents.begin(), relation->parents.end());
        for (const OwnedTree& owned : trees_of(*relation)) add_tree_uses(owned.tree, found);
        for (const IndexDescriptor& index : relation->indexes)
            for (const IndexColumn& key : index.columns)
                found.required.insert(
                    {user_collation_oid(key.collation),
                     key.user_class < kFirstUserOid ? kInvalidOid : key.user_class});
        if (relation->partition_key)
            for (const IndexColumn& key : relation->partition_key->columns)
                found.others.insert({key.user_class, key.hash_function});
        for (const TriggerDescriptor& trigger : relation->triggers)
            found.others.insert(trigger.function);
        for (const ConstraintDescriptor& constraint : relation->constraints)
            found.others.insert(constraint.referenced_table);
    }
    catalog.with_object(object, [&]<class Descriptor>(const Descriptor& descriptor) {
        found.required.insert(descriptor.schema);
        for (Oid needed : descriptor.needs()) found.others.insert(needed);
        if constexpr (std::is_same_v<Descriptor, OperatorFamilyDescriptor>)
            found.required.insert(user_access_method(descriptor.method, catalog));
        if constexpr (std::is_same_v<Descriptor, TypeDescriptor>) {
            if (descriptor.range) found.required.insert(user_collation_oid(descriptor.collation));
            add_referenced_type(descriptor.base.oid, found);
            add_referenced_columns(descriptor.attributes, found);
        }
        if constexpr (std::is_same_v<Descriptor, FunctionDescriptor>) {
            add_referenced_type(descriptor.result, found);
            for (const FunctionParameter& parameter : descriptor.parameters)
                add_referenced_type(parameter.type, found);
        }
        if constexpr (SubordinateDescriptor<Descriptor>)
            for (Oid whole : descriptor.dropped_with()) found.others.insert(whole);
        if constexpr (AttachedDescriptor<Descriptor>) found.required.insert(descriptor.table);
        if constexpr (requires { descriptor.trees(); })
            for (const StoredTree& tree : descriptor.trees()) add_tree_uses(tree, found);
    });
    found.required.erase(kInvalidOid);
    found.others.erase(kInvalidOid);
    return found;
}

Oid descriptor_for(Oid object, const Catalog& catalog) {
    if (catalog.schema(object)) return object;
    if (object < kFirstUserOid) return kInvalidOid;
    if (catalog.relation(object) || catalog.catalog_of(object) != kInvalidOid) return object;
    if (const RelationPtr relation = catalog.relation_of_type(object)) return relation->oid;
    const TypeInfo* type = find_type(object);
    return type && type->is_array() ? descriptor_for(type->element, catalog) : kInvalidOid;
}

}  // namespace aerolith
