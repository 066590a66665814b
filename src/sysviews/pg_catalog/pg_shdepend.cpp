#include "ddl/access/default_privileges.h"
#include "ddl/catalog/catalog_store.h"
#include "ddl/catalog/large_object_store.h"
#include "ddl/subscriptions/subscription_store.h"
#include "session/system_view_context.h"
#include "sysviews/pg_catalog/class_oids.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {
namespace {

struct SharedObject {
    Oid database, class_oid, object;
    std::int16_t column = 0;
};

/// Dependencies on built-in roles are not recorded.
Status emit_role(RowBuilder& row, const SharedObject& object, Oid role, char kind) {
    if (role < kFirstUserOid) return {};
    row.set("dbid", object.database)
        .set("classid", object.class_oid)
        .set("objid", object.object)
        .set("objsubid", object.column);
    return row.set("refclassid", kClassOfRoles).set("refobjid", role).set("deptype", kind).emit();
}

/// Emits the dependencies of an object on its owner and its grantees.
Status emit_roles(RowBuilder& row, const SharedObject& object, Oid owner,
                  const std::optional<Acl>& acl) {
    if (object.column == 0) TRY(emit_role(row, object, owner, 'o'));
    if (!acl) return {};
    for (const AclItem& item : *acl)
        if (item.grantee != owner) TRY(emit_role(row, object, item.grantee, 'a'));
    return {};
}

}  // namespace

Status produce_pg_shdepend(SystemViewContext& context, RowBuilder& row) {
    const Catalog& catalog = context.session.catalog();
    const Oid here = context.session.database();
    for (const auto& [oid, database] : catalog.databases())
        TRY(emit_roles(row, {0, kClassOfDatabases, oid}, database->owner, database->acl));
    for (const auto& [oid, schema] : catalog.schemas())
        TRY(emit_roles(row, {here, kClassOfSchemas, oid}, schema->owner, schema->acl));
    for (const auto& [oid, relation] : catalog.relations()) {
        TRY(emit_roles(row, {here, kClassOfRelations, oid}, relation->owner, relation->acl));
        for (const PolicyDescriptor& policy : relation->policies)
            for (Oid role : policy.roles)
                TRY(emit_role(row, {here, kClassOfPolicies, policy.oid}, role, 'r'));
        for (const ColumnDescriptor& column : relation->columns) {
            const SharedObject object{here, kClassOfRelations, oid, column.number};
            if (!column.dropped) TRY(emit_roles(row, object, relation->owner, column.acl));
        }
        for (const SystemColumnAcl& column : relation->system_column_acls)
            TRY(emit_roles(row, {here, kClassOfRelations, oid, column.number}, relation->owner,
                           column.acl));
    }
    for (const DefaultAcl& entry : default_acls(context.session))
        TRY(emit_roles(row, {here, kClassOfDefaultAcls, entry.oid}, entry.role, entry.acl));
    Status emitted;
    catalog.for_each_object([&](const auto& object) {
        if (emitted.ok() && object.owner != kInvalidOid)
            emitted = emit_roles(
                row,
                {is_shared(class_of(object)) ? kInvalidOid : here, object.kCatalog, object.oid},
                object.owner, object.acl);
    });
    TRY(std::move(emitted));
    for (const auto& each :
         TRY(SubscriptionStore(context.session.transaction()).list<SubscriptionRecord>()))
        TRY(emit_role(row, {kInvalidOid, each.kCatalog, each.oid}, each.owner, 'o'));
    return LargeObjectStore(context.session).for_each([&](const LargeObjectDescriptor& object) {
        return emit_roles(row, {here, kLargeObjectClass, object.oid}, object.owner, object.acl);
    });
}

}  // namespace aerolith
