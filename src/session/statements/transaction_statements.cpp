#include "session/statements/transaction_statements.h"

#include <charconv>

#include "catalog/authority.h"
#include "common/assert.h"
#include "common/bytes.h"
#include "security/secure_random.h"
#include "session/state/replay_state.h"
#include "session/state/session_context.h"
#include "session/state/session_transaction.h"
#include "session/state/statement_support.h"
#include "txn/commit/xid_registry.h"
#include "txn/node/node_storage.h"

namespace aerolith {

namespace {

IsolationLevel isolation_of(ast::IsolationLevel level) {
    if (level == ast::IsolationLevel::kSerializable) return IsolationLevel::kSerializable;
    return level == ast::IsolationLevel::kRepeatableRead ? IsolationLevel::kRepeatableRead
                                                         : IsolationLevel::kReadCommitted;
}

Status only_in_block(std::string_view command, SessionTransaction& transaction) {
    if (transaction.is_in_block()) return {};
    return error(SqlState::kNoActiveSqlTransaction, "{} can only be used in transaction blocks",
                 command);
}

/// COMMIT and ROLLBACK
Result<std::string> end_block(bool commits, bool chain, StatementContext& session,
                              SessionTransaction& transaction) {
    if (chain) TRY(only_in_block(commits ? "COMMIT AND CHAIN" : "ROLLBACK AND CHAIN", transaction));
    if (!transaction.is_in_block())
        warn(Error(SqlState::kNoActiveSqlTransaction, "there is no transaction in progress"),
             session);
    const TransactionOptions options =
        chain ? transaction.current().options() : TransactionOptions();
    commits = commits && transaction.state() != TransactionState::kFailed;
    if (commits)
        TRY(transaction.commit());
    else
        transaction.rollback();
    if (chain) {
        TRY(transaction.begin_block());
        TRY(transaction.set_options(options));
    }
    return std::string(commits ? "COMMIT" : "ROLLBACK");
}

}  // namespace

Status apply_modes(const ast::TransactionModes& modes, SessionTransaction& transaction) {
    TransactionOptions options = transaction.current().options();
    if (modes.isolation != ast::IsolationLevel::kDefault) {
        IsolationLevel wanted = isolation_of(modes.isolation);
        if (transaction.has_queried && wanted != options.isolation) {
            return Error(SqlState::kActiveSqlTransaction,
                         "SET TRANSACTION ISOLATION LEVEL must be called before any query");
        }
        if (transaction.savepoint_depth() > 0 && wanted != options.isolation)
            return Error(SqlState::kActiveSqlTransaction,
                         "SET TRANSACTION ISOLATION LEVEL must not be called in a subtransaction");
        options.isolation = wanted;
    }
    if (modes.read_only_given) {
        if (!modes.read_only && options.read_only && transaction.savepoint_depth() > 0)
            return Error(SqlState::kActiveSqlTransaction,
                         "cannot set transaction read-write mode inside a read-only transaction");
        if (!modes.read_only && options.read_only && transaction.has_queried) {
            return Error(SqlState::kActiveSqlTransaction,
                         "transaction read-write mode must be set before any query");
        }
        options.read_only = modes.read_only;
    }
    if (modes.deferrable_given) {
        if (transaction.has_queried)
            return Error(SqlState::kActiveSqlTransaction,
                         "SET TRANSACTION [NOT] DEFERRABLE must be called before any query");
        options.deferrable = modes.deferrable;
    }
    if (modes.as_of) return not_supported("AS OF SYSTEM TIME of a whole transaction");
    std::optional<bool> uncommitted;
    if (modes.isolation != ast::IsolationLevel::kDefault)
        uncommitted = modes.isolation == ast::IsolationLevel::kReadUncommitted;
    return transaction.set_options(options, uncommitted);
}

Result<std::string> export_snapshot(SessionTransaction& transaction) {
    if (transaction.savepoint_depth() > 0)
        return Error(SqlState::kActiveSqlTransaction,
                     "cannot export a snapshot from a subtransaction");
    const std::uint64_t moment = transaction.current().snapshot().timestamp.value;
    TRY(transaction.check_not_in_past("export a snapshot"));
    // The timestamp is guessable. The random part limits the snapshot to sessions that are given its name.
    const auto secret = load_big<std::uint64_t>(secure_random_bytes(8).data());
    std::string name = fmt::format("{:08X}-{:08X}-{}", moment >> 32, moment & 0xFFFFFFFF, secret);
    transaction.note_export(name);
    return name;
}

Status import_snapshot(std::string_view name, SessionContext& session,
                       SessionTransaction& transaction) {
    if (transaction.has_queried) {
        return Error(SqlState::kActiveSqlTransaction,
                     "SET TRANSACTION SNAPSHOT must be called before any query");
    }
    if (transaction.current().isolation() == IsolationLevel::kReadCommitted) {
        return Error(SqlState::kFeatureNotSupported,
                     "a snapshot-importing transaction must have isolation level SERIALIZABLE or "
                     "REPEATABLE READ");
    }
    const auto invalid = [&] {
        return error(SqlState::kInvalidParameterValue, "invalid snapshot identifier: \"{}\"", name);
    };
    if (name.size() < 19 || !session.parts().cluster_sessions.has_exported(
                                session.database(), std::string(name), session.cancel_token()))
        return invalid();
    std::uint32_t high = 0, low = 0;
    std::from_chars(name.data(), name.data() + 8, high, 16);
    std::from_chars(name.data() + 9, name.data() + 17, low, 16);
    const Timestamp moment{std::uint64_t{high} << 32 | low};
    Result<Snapshot> taken =
        transaction.current().snapshot_as_of(moment, HistoryScope::kRetainedTables);
    if (!taken.ok()) return invalid();
    return {};
}

Result<std::string> execute_transaction(const ast::Statement& syntax, SessionContext& session,
                                        SessionTransaction& transaction) {
    const auto& statement = syntax.as<ast::TransactionStatement>();
    using Kind = ast::TransactionKind;
    switch (statement.transaction) {
        case Kind::kBegin:
        case Kind::kStart:
            if (transaction.state() == TransactionState::kBlock)
                warn(Error(SqlState::kActiveSqlTransaction,
                           "there is already a transaction in progress"),
                     session);
            else
                TRY(transaction.begin_block());
            TRY(apply_modes(statement.modes, transaction));
            return std::string(statement.transaction == Kind::kBegin ? "BEGIN"
                                                                     : "START TRANSACTION");
        case Kind::kCommit:
        case Kind::kRollback:
            return end_block(statement.transaction == Kind::kCommit, statement.chain, session,
                             transaction);
        case Kind::kSavepoint:
            TRY(only_in_block("SAVEPOINT", transaction));
            transaction.add_savepoint(statement.name);
            return std::string("SAVEPOINT");
        case Kind::kRelease:
            TRY(only_in_block("RELEASE SAVEPOINT", transaction));
            transaction.release(TRY(transaction.find_savepoint(statement.name)));
            return std::string("RELEASE");
        case Kind::kRollbackTo:
            TRY(only_in_block("ROLLBACK TO SAVEPOINT", transaction));
            TRY(transaction.roll_back_to(TRY(transaction.find_savepoint(statement.name))));
            return std::string("ROLLBACK");
        case Kind::kPrepare:
            if (transaction.state() != TransactionState::kBlock)
                return end_block(false, false, session, transaction);
            TRY(transaction.prepare(statement.name));
            return std::string("PREPARE TRANSACTION");
        case Kind::kCommitPrepared:
        case Kind::kRollbackPrepared:
            return end_prepared_transaction(statement.name,
                                            statement.transaction == Kind::kCommitPrepared, session,
                                            transaction);
    }
    UNREACHABLE();
}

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
