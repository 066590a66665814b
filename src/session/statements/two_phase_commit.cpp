#include "catalog/authority.h"
#include "session/backend/backend.h"
#include "session/backend/replay_state.h"
#include "session/backend/temporary_tables.h"
#include "session/statements/transaction_statements.h"
#include "txn/commit/xid_registry.h"
#include "txn/node/find_xid_source.h"

namespace aerolith {

namespace {

constexpr std::size_t kMaxIdBytes = 200;

Error cannot_prepare(std::string_view transaction) {
    return error(SqlState::kFeatureNotSupported, "cannot PREPARE a transaction that has {}",
                 transaction);
}

Status ready_to_prepare(std::string_view id, Backend& backend) {
    TRY(backend.constraints().settle_deferred(true));
    for (const auto& [name, portal] : backend.portals().all()) {
        if (portal->holdable && !portal->held) return cannot_prepare("created a cursor WITH HOLD");
    }
    backend.portals().close_unholdable();
    if (TRY(uses_temporary_objects(backend)))
        return cannot_prepare("operated on temporary objects");
    if (id.size() >= kMaxIdBytes)
        return error(SqlState::kInvalidParameterValue, "transaction identifier \"{}\" is too long",
                     id);
    if (backend.notifications().pending().position() > 0)
        return cannot_prepare("executed LISTEN, UNLISTEN, or NOTIFY");
    if (backend.process().slot->locks().holds_lock_at_both_levels())
        return Error(SqlState::kFeatureNotSupported,
                     "cannot PREPARE while holding both session-level and transaction-level locks "
                     "on the same object");
    return backend.features().check(&SessionHooks::before_commit, true);
}

}  // namespace

Result<std::string> prepare_transaction(std::string_view id, Backend& backend) {
    Status ready = ready_to_prepare(id, backend);
    if (!ready.ok()) {
        backend.transaction_state().rollback();
        return ready.take_error();
    }
    TRY(backend.transaction_state().prepare(id));
    return std::string("PREPARE TRANSACTION");
}

Result<std::string> end_prepared_transaction(std::string_view id, bool commits, Backend& backend) {
    const std::string_view command = commits ? "COMMIT PREPARED" : "ROLLBACK PREPARED";
    if (backend.in_transaction_block())
        return error(SqlState::kActiveSqlTransaction, "{} cannot run inside a transaction block",
                     command);
    TRY(backend.transaction_state().ensure());
    TRY(backend.transaction().set_options({}));
    TRY(backend.transaction().begin_statement());
    const std::optional<PreparedTransaction> prepared =
        TRY(backend.transaction().find_prepared(id));
    if (!prepared)
        return error(SqlState::kUndefinedObject,
                     "prepared transaction with identifier \"{}\" does not exist", id);
    if (prepared->owner != backend.current_role() &&
        !AccessChecker(backend.catalog(), backend.database()).is_superuser(backend.current_role()))
        return Error(SqlState::kInsufficientPrivilege,
                     "permission denied to finish prepared transaction")
            .hint("Must be superuser or the user that prepared the transaction.");
    if (prepared->hold.database != backend.database())
        return Error(SqlState::kFeatureNotSupported,
                     "prepared transaction belongs to another database")
            .hint("Connect to the database where the transaction was prepared to finish it.");
    TRY(backend.transaction().end_prepared(*prepared, commits));
    if (commits) {
        if (backend.transaction().changes_catalog()) backend.catalog_state().note_own_changes();
        for (const auto& [oid, generation] : prepared->forgotten)
            backend.transaction_state().discard_on_commit({oid, generation});
    }
    const std::optional<Xid> xid = xid_of_prepared(prepared->hold);
    XidSource* xids = xid ? find_xid_source(backend.storage()) : nullptr;
    const LockOwner& owner = backend.process().slot->locks();
    if (xids) xids->adopt(owner, *xid, commits);
    Status ended = backend.transaction_state().commit();
    if (xids) xids->release(owner, ended.ok());
    TRY(std::move(ended));
    backend.parts().cluster_sessions.end_prepared_counts({prepared->prepared_at, prepared->hold.id},
                                                         commits);
    return std::string(command);
}

}  // namespace aerolith
