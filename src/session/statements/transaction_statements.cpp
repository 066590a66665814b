#include "session/statements/transaction_statements.h"

#include <charconv>

#include "common/assert.h"
#include "common/bytes.h"
#include "security/secure_random.h"
#include "session/backend/backend.h"

namespace aerolith {

namespace {

IsolationLevel isolation_of(ast::IsolationLevel level) {
    if (level == ast::IsolationLevel::kSerializable) return IsolationLevel::kSerializable;
    return level == ast::IsolationLevel::kRepeatableRead ? IsolationLevel::kRepeatableRead
                                                         : IsolationLevel::kReadCommitted;
}

void warn(SqlState state, std::string message, StatementContext& backend) {
    backend.notice(Error(state, std::move(message)).severity(Severity::kWarning).diagnostic());
}

void warn_outside_block(Backend& backend) {
    if (!backend.transaction_state().is_in_block())
        warn(SqlState::kNoActiveSqlTransaction, "there is no transaction in progress", backend);
}

Status only_in_block(std::string_view command, SessionTransaction& transaction) {
    if (transaction.is_in_block()) return {};
    return error(SqlState::kNoActiveSqlTransaction, "{} can only be used in transaction blocks",
                 command);
}

/// COMMIT and ROLLBACK
Result<std::string> end_block(bool commits, bool chain, Backend& backend) {
    SessionTransaction& transaction = backend.transaction_state();
    if (chain)
        TRY(only_in_block(commits ? "COMMIT AND CHAIN" : "ROLLBACK AND CHAIN",
                          backend.transaction_state()));
    warn_outside_block(backend);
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

Status apply_modes(const ast::TransactionModes& modes, Backend& backend) {
    TransactionOptions options = backend.transaction().options();
    if (modes.isolation != ast::IsolationLevel::kDefault) {
        IsolationLevel wanted = isolation_of(modes.isolation);
        if (backend.transaction_state().has_queried && wanted != options.isolation) {
            return Error(SqlState::kActiveSqlTransaction,
                         "SET TRANSACTION ISOLATION LEVEL must be called before any query");
        }
        if (backend.transaction_state().savepoint_depth() > 0 && wanted != options.isolation)
            return Error(SqlState::kActiveSqlTransaction,
                         "SET TRANSACTION ISOLATION LEVEL must not be called in a subtransaction");
        options.isolation = wanted;
    }
    if (modes.read_only_given) {
        if (!modes.read_only && options.read_only &&
            backend.transaction_state().savepoint_depth() > 0)
            return Error(SqlState::kActiveSqlTransaction,
                         "cannot set transaction read-write mode inside a read-only transaction");
        if (!modes.read_only && options.read_only && backend.transaction_state().has_queried) {
            return Error(SqlState::kActiveSqlTransaction,
                         "transaction read-write mode must be set before any query");
        }
        options.read_only = modes.read_only;
    }
    if (modes.deferrable_given) {
        if (backend.transaction_state().has_queried)
            return Error(SqlState::kActiveSqlTransaction,
                         "SET TRANSACTION [NOT] DEFERRABLE must be called before any query");
        options.deferrable = modes.deferrable;
    }
    if (modes.as_of) return not_supported("AS OF SYSTEM TIME of a whole transaction");
    std::optional<bool> uncommitted;
    if (modes.isolation != ast::IsolationLevel::kDefault)
        uncommitted = modes.isolation == ast::IsolationLevel::kReadUncommitted;
    return backend.transaction_state().set_options(options, uncommitted);
}

Result<std::string> export_snapshot(Backend& backend) {
    if (backend.transaction_state().savepoint_depth() > 0)
        return Error(SqlState::kActiveSqlTransaction,
                     "cannot export a snapshot from a subtransaction");
    const std::uint64_t moment = backend.transaction().snapshot().timestamp.value;
    TRY(backend.transaction_state().check_not_in_past("export a snapshot"));
    // The timestamp is guessable. The random part limits the snapshot to sessions that are given its name.
    const auto secret = load_big<std::uint64_t>(secure_random_bytes(8).data());
    std::string name = fmt::format("{:08X}-{:08X}-{}", moment >> 32, moment & 0xFFFFFFFF, secret);
    backend.transaction_state().note_export(name);
    return name;
}

Status import_snapshot(std::string_view name, Backend& backend) {
    if (backend.transaction_state().has_queried) {
        return Error(SqlState::kActiveSqlTransaction,
                     "SET TRANSACTION SNAPSHOT must be called before any query");
    }
    if (backend.transaction().isolation() == IsolationLevel::kReadCommitted) {
        return Error(SqlState::kFeatureNotSupported,
                     "a snapshot-importing transaction must have isolation level SERIALIZABLE or "
                     "REPEATABLE READ");
    }
    const auto invalid = [&] {
        return error(SqlState::kInvalidParameterValue, "invalid snapshot identifier: \"{}\"", name);
    };
    if (name.size() < 19 || !backend.parts().cluster_sessions.has_exported(
                                backend.database(), std::string(name), backend.cancel_token()))
        return invalid();
    std::uint32_t high = 0, low = 0;
    std::from_chars(name.data(), name.data() + 8, high, 16);
    std::from_chars(name.data() + 9, name.data() + 17, low, 16);
    const Timestamp moment{std::uint64_t{high} << 32 | low};
    Result<Snapshot> taken =
        backend.transaction().snapshot_as_of(moment, HistoryScope::kRetainedTables);
    if (!taken.ok()) return invalid();
    return {};
}

Result<std::string> execute_transaction(const ast::Statement& syntax, Backend& backend) {
    const auto& statement = syntax.as<ast::TransactionStatement>();
    using Kind = ast::TransactionKind;
    SessionTransaction& transaction = backend.transaction_state();
    switch (statement.transaction) {
        case Kind::kBegin:
        case Kind::kStart:
            if (transaction.state() == TransactionState::kBlock)
                warn(SqlState::kActiveSqlTransaction, "there is already a transaction in progress",
                     backend);
            else
                TRY(transaction.begin_block());
            TRY(apply_modes(statement.modes, backend));
            return std::string(statement.transaction == Kind::kBegin ? "BEGIN"
                                                                     : "START TRANSACTION");
        case Kind::kCommit:
        case Kind::kRollback:
            return end_block(statement.transaction == Kind::kCommit, statement.chain, backend);
        case Kind::kSavepoint:
            TRY(only_in_block("SAVEPOINT", backend.transaction_state()));
            transaction.add_savepoint(statement.name);
            return std::string("SAVEPOINT");
        case Kind::kRelease:
            TRY(only_in_block("RELEASE SAVEPOINT", backend.transaction_state()));
            transaction.release(TRY(transaction.find_savepoint(statement.name)));
            return std::string("RELEASE");
        case Kind::kRollbackTo:
            TRY(only_in_block("ROLLBACK TO SAVEPOINT", backend.transaction_state()));
            TRY(transaction.roll_back_to(TRY(transaction.find_savepoint(statement.name))));
            return std::string("ROLLBACK");
        case Kind::kPrepare:
            if (transaction.state() == TransactionState::kBlock)
                return prepare_transaction(statement.name, backend);
            return end_block(false, false, backend);
        case Kind::kCommitPrepared:
        case Kind::kRollbackPrepared:
            return end_prepared_transaction(
                statement.name, statement.transaction == Kind::kCommitPrepared, backend);
    }
    UNREACHABLE();
}

}  // namespace aerolith
