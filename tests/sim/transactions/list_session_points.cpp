// The statements of a session that need no snapshot from the oracle, and the catalog changes that they must see.
#include "sim/transactions/list_session.h"

namespace aerolith::sim {

static constexpr std::string_view kGrantKey{"\0\0\0\1grant", 9};

Result<Timestamp> ListSession::observe_grant() {
    RowBuffer row;
    const Timestamp applied = TRY(node_.store().latest(kGrantKey, row)).commit;
    world_.newest_grant = std::max(world_.newest_grant, applied);
    return applied;
}

Status ListSession::grant() {
    const auto transaction = node_.transactions().begin(*slot_);
    TRY(transaction->lock_row(kGrantKey, RowLockMode::kUpdate));
    TRY(transaction->begin_statement());
    TRY(transaction->put(kGrantKey, "privileges", PutKind::kReplace));
    TRY(transaction->commit());
    if (node_.alive()) TRY(observe_grant());
    return {};
}

Result<std::optional<std::string>> ListSession::hold_table_locally(Transaction& transaction,
                                                                   history::Key key) {
    const std::optional<std::string> none;
    const Transaction::RelationToLock table{ListWorld::kTable, RelationLockMode::kRowExclusive};
    if (transaction.isolation() != IsolationLevel::kReadCommitted || !node_.alive()) return none;
    if (!TRY(transaction.lock_relations_locally({&table, 1}))) {
        TRY(transaction.lock_relations({&table, 1}));  // gets a lease for later statements
        return none;
    }
    if (const Timestamp expected = world_.newest_grant; TRY(observe_grant()) < expected)
        world_.failure =
            fmt::format("node {} runs a statement with an outdated catalog", node_.id());
    const TableState state = TRY(table_state(transaction, {transaction.visible(), 0}));
    if (state.is_frozen) return none;
    return std::optional(ListWorld::key_of(key, state.generation));
}

Result<std::optional<std::pair<Snapshot, std::string>>> ListSession::begin_point_statement(
    Transaction& transaction, history::Key key, bool writes) {
    const std::optional<std::string> where = TRY(hold_table_locally(transaction, key));
    if (!where) return std::optional<std::pair<Snapshot, std::string>>();
    // append() guards the first two lists with the locks of other keys.
    const auto lock = writes && key >= 2 ? std::optional(RowLockMode::kUpdate) : std::nullopt;
    return std::optional(std::pair(TRY(transaction.begin_point_statement(*where, lock)), *where));
}

Result<std::optional<history::List>> ListSession::read_provisionally(Transaction& transaction,
                                                                     history::Key key) {
    std::optional<history::List> list;
    const std::optional<std::string> where = TRY(hold_table_locally(transaction, key));
    if (!where) return list;
    const Snapshot snapshot = TRY(transaction.begin_blind_statement());
    Status outcome = transaction.with_provisional_reads([&]() -> Status {
        // The answer to the first read can let the local replica serve the second.
        for (auto left = 1 + random_.below(2); left > 0; --left)
            list = TRY(read_list(transaction, snapshot, key, *where));
        return {};
    });
    if (!outcome.ok() && is_read_restart(outcome.error())) return std::optional<history::List>();
    TRY(std::move(outcome));
    return list;
}

}  // namespace aerolith::sim
