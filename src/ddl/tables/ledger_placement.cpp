#include "ddl/tables/ledger_placement.h"

#include "catalog/ledger_options.h"
#include "storage/mvcc/ledger_keys.h"
#include "txn/node/cluster_node.h"
#include "txn/placement/group_placement.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

/// The required labels, by the key prefix of a table's blocks.
using HistoryLabels = std::map<std::string, std::string>;

Result<HistoryLabels> assigned_history_labels(std::string_view prefix, MvccStore& store) {
    HistoryLabels labels;
    const GroupDirectory directory = TRY(GroupDirectory::read(store));
    for (const HistoryRule& rule : directory.histories)
        if (rule.prefix.starts_with(prefix)) labels[rule.prefix] = rule.labels;
    return labels;
}

Result<HistoryLabels> wanted_history_labels(Oid database, TransactionManager& transactions,
                                            SessionSlot& session) {
    const auto reader = transactions.begin(session, {.read_only = true});
    const auto cursor = TRY(reader->scan(
        {transactions.visible()}, KeySpan::of_prefix(ledger_key(database, LedgerRow::kPlacement))));
    const std::string blocks = ledger_key(database, LedgerRow::kBlock);
    HistoryLabels labels;
    for (KeyValueBatch batch;;) {
        TRY(cursor->next(batch, kVectorSize));
        if (batch.empty()) return labels;
        for (std::size_t i = 0; i < batch.size(); ++i)
            labels[blocks + std::string(batch.key(i).substr(blocks.size()))] = batch.value(i);
    }
}

}  // namespace

Status save_ledger_placement(const RelationDescriptor& table, std::string_view old,
                             StatementContext& context) {
    if (table.placement == old) return {};
    const std::string key =
        ledger_key(context.database(), LedgerRow::kPlacement, ledger_table_id(table));
    Transaction& transaction = context.transaction();
    TRY(transaction.lock_row(key, RowLockMode::kUpdate));
    return table.placement.empty() ? transaction.erase(key)
                                   : transaction.put(key, table.placement, PutKind::kReplace);
}

Result<bool> place_ledger_history(Oid database, NodeStorage& storage, SessionSlot& session) {
    ClusterNode* cluster = storage.cluster();
    if (!cluster) return false;
    // In the other order, an assignment for a commit between the two reads would be undone.
    HistoryLabels assigned =
        TRY(assigned_history_labels(ledger_key(database, LedgerRow::kBlock), storage.store()));
    HistoryLabels wanted = TRY(wanted_history_labels(database, storage.transactions(), session));
    const bool is_placed = !wanted.empty();
    for (const auto& [prefix, labels] : assigned) wanted.try_emplace(prefix);
    for (const auto& [prefix, labels] : wanted) {
        if (assigned[prefix] == labels) continue;
        const KeySpan span = KeySpan::of_prefix(prefix);
        PlacementChange order;
        order.kind = PlacementChange::Kind::kAssignHistory;
        order.spans = {{span.start, span.end}};
        order.labels = labels;
        Status placed = cluster->transactions().change_placement(order, session.cancel());
        // Like rows, entries stay where they are until a node has the labels. The other tables still need checkpoints.
        if (!placed.ok() && placed.error().state() != SqlState::kObjectNotInPrerequisiteState)
            return placed.take_error();
    }
    return is_placed;
}

Result<std::set<Oid>> databases_with_placed_history(NodeStorage& storage) {
    std::set<Oid> databases;
    for (const auto& [prefix, labels] : TRY(assigned_history_labels({}, storage.store())))
        databases.insert(load_big<Oid>(prefix.data() + sizeof(kLedgerBlockIndex)));
    return databases;
}

}  // namespace aerolith
