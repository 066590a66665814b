#include "ddl/alter_table/row_copy.h"

namespace aerolith {

Status set_copy(const RelationDescriptor& table, std::optional<RowCopy> copy, CatalogStore& store,
                Transaction& transaction) {
    const bool goes_on =
        copy && table.copy && copy->storages.front() == table.copy->storages.front();
    if (table.copy && !goes_on) {
        transaction.drop_index_on_commit(table.copy->journal);
        for (const IndexId storage : table.copy->storages)
            transaction.drop_index_on_commit(storage);
    }
    RelationDescriptor changed = table;
    changed.copy = std::move(copy);
    return store.put(changed);
}

Result<bool> drop_abandoned_copies(const Catalog& catalog, const JobTable& jobs,
                                   CatalogStore& store, Transaction& transaction) {
    std::vector<StoredJob> copying = TRY(jobs.list());
    std::erase_if(copying, [](const StoredJob& job) { return job.record.has_ended(); });
    bool found = false;
    for (const auto& [oid, table] : catalog.relations()) {
        if (!table->copy || std::ranges::count(copying, oid, &StoredJob::table) > 0) continue;
        const LockOutcome locked = TRY(transaction.lock_relation(
            oid, RelationLockMode::kShareUpdateExclusive, WaitPolicy::kNoWait));
        if (locked == LockOutcome::kNotAvailable) continue;
        TRY(set_copy(*table, std::nullopt, store, transaction));
        found = true;
    }
    return found;
}

}  // namespace aerolith
