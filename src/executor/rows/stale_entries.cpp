#include "executor/rows/stale_entries.h"

#include "types/type_info.h"

namespace aerolith {

bool may_change_result(const StoredTree& tree) {
    if (!tree) return false;
    // A whole-row reference depends on no single column.
    return own_columns(tree).empty() || std::ranges::any_of(tree->uses, [&](const ObjectUse& use) {
               return use.column == 0 && !find_type(use.object);
           });
}

bool keys_may_change(const IndexDescriptor& index) {
    return std::ranges::any_of(index.columns, may_change_result, &IndexColumn::expression);
}

Status StaleEntries::load() {
    Transaction& transaction = table_.context.transaction;
    // A locked row can be newer than the statement's snapshot, and then so is its entry.
    const Snapshot newest = TRY(transaction.snapshot_with({.commit = transaction.visible()}));
    const auto cursor =
        TRY(transaction.scan(newest, KeySpan::of_prefix(index_prefix(index_.storage))));
    loaded_at_.reset();
    entries_.clear();
    KeyValueBatch batch;
    do {
        TRY(table_.context.eval.check_interrupts());
        TRY(cursor->next(batch, kVectorSize));
        for (std::size_t i = 0; i < batch.size(); ++i)
            entries_[TRY(table_.format.row_key_of(batch.key(i), batch.value(i)))] = batch.key(i);
    } while (!batch.empty());
    loaded_at_ = Snapshot{newest.timestamp, transaction.command()};
    return {};
}

Result<std::string> StaleEntries::find(std::string_view row_key) {
    Transaction& transaction = table_.context.transaction;
    if (!loaded_at_ || loaded_at_->visible_before != transaction.command() ||
        TRY(transaction.changed_since(*loaded_at_, row_key)))
        TRY(load());
    const auto found = entries_.find(std::string(row_key));
    return found == entries_.end() ? std::string() : found->second;
}

}  // namespace aerolith
