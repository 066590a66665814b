#include "catalog/authority.h"
#include "session/state/replay_state.h"
#include "session/state/session_context.h"
#include "session/state/session_transaction.h"
#include "session/statements/transaction_statements.h"
#include "txn/commit/xid_registry.h"
#include "txn/node/node_storage.h"

namespace aerolith {

Result<std::string> end_prepared_transaction(std::string_view id, bool commits,
                                             SessionContext& session,
                                             SessionTransaction& transaction) {
    const std::string_view command = commits ? "COMMIT PREPARED" : "ROLLBACK PREPARED";
    if (session.in_transaction_block())
        return error(SqlState::kActiveSqlTransaction, "{} cannot run inside a transaction block",
                     command);
    TRY(transaction.ensure());
    TRY(transaction.current().set_options({}));
    TRY(transaction.current().begin_statement());
    const std::optional<PreparedTransaction> prepared =
        TRY(transaction.current().find_prepared(id));
    if (!prepared)
        return error(SqlState::kUndefinedObject,
                     "prepared transaction with identifier \"{}\" does not exist", id);
    if (prepared->owner != session.current_role() &&
        !AccessChecker(session.catalog(), session.database()).is_superuser(session.current_role()))
        return Error(SqlState::kInsufficientPrivilege,
                     "permission denied to finish prepared transaction")
            .hint("Must be superuser or the user that prepared the transaction.");
    if (prepared->hold.database != session.database())
        return Error(SqlState::kFeatureNotSupported,
                     "prepared transaction belongs to another database")
            .hint("Connect to the database where the transaction was prepared to finish it.");
    TRY(transaction.current().end_prepared(*prepared, commits));
    if (commits) {
        if (transaction.current().changes_catalog()) session.catalog_state().note_own_changes();
        for (const auto& [oid, generation] : prepared->forgotten)
            transaction.discard_on_commit({oid, generation});
    }
    const std::optional<Xid> xid = xid_of_prepared(prepared->hold);
    XidSource* xids = xid ? session.storage().xids() : nullptr;
    const LockOwner& owner = session.process().slot->locks();
    if (xids) xids->adopt(owner, *xid, commits);
    Status ended = transaction.commit();
    if (xids) xids->release(owner, ended.ok());
    TRY(std::move(ended));
    session.parts().cluster_sessions.end_prepared_counts({prepared->prepared_at, prepared->hold.id},
                                                         commits);
    return std::string(command);
}

}  // namespace aerolith
