#include "ddl/organizations/node_authority.h"

#include "catalog/predefined_roles.h"

namespace aerolith {

// Each step only adds to the sets, so the fixed point is the same on all replicas.
Result<NodeAuthority> NodeAuthority::of(std::string organization, ReplicaCatalog& catalog) {
    NodeAuthority node(std::move(organization), catalog);
    if (node.is_unrestricted()) return node;
    TRY(catalog.load_objects());
    const auto size = [&] {
        return node.roles_.roles().size() + node.writable_.size() + node.changing_.size();
    };
    for (std::size_t before = SIZE_MAX;
         !node.is_unrestricted() && std::exchange(before, size()) != size();)
        for (const auto& [address, object] : catalog.objects()) node.derive_from(address, object);
    return node;
}

bool NodeAuthority::is_among(Oid role, Oid database, const RoleClosure& roles) const {
    if (role != kDatabaseOwnerRole) return roles.contains(role);
    const ObjectSummary* found = catalog_.find({kInvalidOid, ObjectClass::kDatabase, database});
    return found && roles.contains(found->owner);
}

bool NodeAuthority::grants_any(Privileges privileges, const Acl& acl, Oid database,
                               const RoleClosure& roles) const {
    return roles.has_superuser() || std::ranges::any_of(acl, [&](const AclItem& item) {
               return (item.granted & privileges) != 0 &&
                      (item.grantee == kInvalidOid ? !roles.roles().empty()
                                                   : is_among(item.grantee, database, roles));
           });
}

bool NodeAuthority::has_write_privilege(const DescriptorAddress& address,
                                        const ObjectSummary& relation,
                                        const RoleClosure& roles) const {
    using namespace privilege;
    return is_among(relation.owner, address.database, roles) || roles.contains(kWriteAllDataRole) ||
           grants_any(kInsert | kUpdate | kDelete | kTruncate, relation.acl, address.database,
                      roles);
}

Oid NodeAuthority::effective_owner(const DescriptorAddress& address,
                                   const ObjectSummary& object) const {
    const ObjectSummary* database =
        catalog_.find({kInvalidOid, ObjectClass::kDatabase, address.database});
    return object.owner == kDatabaseOwnerRole && database ? database->owner : object.owner;
}

void NodeAuthority::add_definer(const DescriptorAddress& address, const RoleClosure* callers) {
    const ObjectSummary* function = catalog_.find(address);
    if (function && function->is_security_definer &&
        (!callers || grants_any(privilege::kExecute, function->acl, address.database, *callers)) &&
        roles_.add(effective_owner(address, *function)))
        definers_.push_back(address);
}

void NodeAuthority::derive_from(const DescriptorAddress& address, const ObjectSummary& object) {
    if (address.kind == ObjectClass::kRelation) return derive_from_relation(address, object);
    if (object.is_security_definer) add_definer(address, &roles_);
    for (const Oid function : object.triggers)
        add_definer(address.sibling(ObjectClass::kFunction, function), nullptr);
}

// Each edge needs the consent of the owner whose rights it lends, so a node gains nothing by forging its own objects.
void NodeAuthority::derive_from_relation(const DescriptorAddress& address,
                                         const ObjectSummary& relation) {
    if (relation.is_endorsed) endorsing_.insert(address.database);
    const auto table = [&](Oid oid) { return address.sibling(ObjectClass::kRelation, oid); };
    if (has_write_privilege(address, relation, roles_) ||
        std::ranges::any_of(relation.parents, [&](Oid oid) { return may_write(table(oid)); }) ||
        std::ranges::any_of(relation.cascades_from,
                            [&](Oid oid) { return changing_.contains(table(oid)); }))
        writable_.insert(address);
    if (may_write(address)) changing_.insert(address);
    if (changing_.contains(address))
        for (const Oid parent : relation.parents) changing_.insert(table(parent));
    if (!may_write(address) || (relation.writes_to.empty() && relation.triggers.empty())) return;

    RoleClosure owner(catalog_.roles());
    owner.add(effective_owner(address, relation));
    for (const Oid oid : relation.writes_to)
        if (const ObjectSummary* used = catalog_.find(table(oid));
            used && has_write_privilege(table(oid), *used, owner))
            writable_.insert(table(oid));
    for (const Oid function : relation.triggers)
        add_definer(address.sibling(ObjectClass::kFunction, function), &owner);
}

}  // namespace aerolith
