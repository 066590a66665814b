#include "catalog/shared_references.h"

namespace aerolith {
namespace {

void add_shared_references(const RelationDescriptor& relation, std::set<Oid>& found) {
    add_mentioned_roles(relation.owner, relation.acl, found);
    found.insert(relation.tablespace);
    for (const IndexDescriptor& index : relation.indexes) found.insert(index.tablespace);
    for (const PolicyDescriptor& policy : relation.policies)
        found.insert(policy.roles.begin(), policy.roles.end());
    for (const ColumnDescriptor& column : relation.columns)
        if (!column.dropped) add_mentioned_roles(relation.owner, column.acl, found);
    for (const SystemColumnAcl& column : relation.system_column_acls)
        add_mentioned_roles(relation.owner, column.acl, found);
}

void add_shared_references(const DatabaseDescriptor& database, std::set<Oid>& found) {
    add_mentioned_roles(database.owner, database.acl, found);
    found.insert(database.tablespace);
    for (const DefaultAcl& entry : database.default_acls)
        add_mentioned_roles(entry.role, entry.acl, found);
    for (const ExtensionDescriptor& extension : database.extensions) found.insert(extension.owner);
}

}  // namespace

void add_mentioned_roles(Oid owner, const std::optional<Acl>& acl, std::set<Oid>& roles) {
    roles.insert(owner);
    if (!acl) return;
    for (const AclItem& item : *acl) roles.insert({item.grantee, item.grantor});
}

std::set<Oid> shared_references_of(Oid object, const Catalog& catalog) {
    std::set<Oid> found;
    if (const RelationPtr relation = catalog.relation(object))
        add_shared_references(*relation, found);
    if (const auto database = catalog.databases().find(object);
        database != catalog.databases().end())
        add_shared_references(*database->second, found);
    if (const SchemaDescriptor* schema = catalog.schema(object)) {
        add_mentioned_roles(schema->owner, schema->acl, found);
        for (const BuiltInAcl& entry : schema->built_in_acls)
            add_mentioned_roles(kBootstrapRole, entry.acl, found);
    }
    if (const RoleDescriptor* role = catalog.role(object))
        for (const Membership& membership : role->member_of)
            found.insert({membership.role, membership.grantor});
    catalog.with_object(object, [&](const auto& descriptor) {
        add_mentioned_roles(descriptor.owner, descriptor.acl, found);
    });
    found.erase(found.begin(), found.lower_bound(kFirstUserOid));
    return found;
}

}  // namespace aerolith
