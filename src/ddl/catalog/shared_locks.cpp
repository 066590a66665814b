#include "ddl/catalog/shared_locks.h"

#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

Status lock_shared_object(ObjectClass object_class, Oid object, RelationLockMode mode,
                          CatalogView& context) {
    constexpr Oid kPgAuthid = 1260;
    const Oid catalog =
        object_class == ObjectClass::kRole ? kPgAuthid : TablespaceDescriptor::kCatalog;
    TRY(context.transaction().lock_object(LockClass::kObject, catalog, object, mode));
    return {};
}

}  // namespace

Status hold_shared_object(Oid object, const Catalog& known, CatalogView& context) {
    if (object < kFirstUserOid) return {};
    const bool is_role = known.role(object) != nullptr;
    if (!is_role && !known.objects<TablespaceDescriptor>().find(object)) return {};
    const ObjectClass object_class = is_role ? ObjectClass::kRole : ObjectClass::kTablespace;
    TRY(lock_shared_object(object_class, object, RelationLockMode::kAccessShare, context));
    const CatalogStore store(context.transaction(), context.database());
    RowBuffer row;
    if (TRY(context.transaction().latest(store.descriptor_key(object_class, object), row)).exists())
        return {};
    return error(SqlState::kUndefinedObject, "{} {} was concurrently dropped",
                 is_role ? "role" : "tablespace", object);
}

Status lock_role_for_memberships(Oid role, CatalogView& context) {
    TRY(lock_shared_object(ObjectClass::kRole, role, RelationLockMode::kShareUpdateExclusive,
                           context));
    TRY(context.storage().transactions().catch_up(context.cancel_token()));
    return {};
}

Status lock_shared_object_for_drop(ObjectClass object_class, Oid object, CatalogView& context) {
    TRY(lock_shared_object(object_class, object, RelationLockMode::kAccessExclusive, context));
    TRY(context.storage().transactions().catch_up(context.cancel_token()));
    return {};
}

}  // namespace aerolith
