#include "features/quotas/storage_usage.h"

#include <set>

#include "common/unmetered.h"
#include "replication/ledger/ledger_sealer.h"
#include "storage/mvcc/ledger_keys.h"
#include "storage/mvcc/mvcc_store.h"
#include "txn/node/disk_space_guard.h"
#include "txn/prepared/prepared_transaction.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

/// Holds a snapshot outside the transaction of any session.
struct UsageReader {
    UsageReader(TransactionManager& transactions, CancelToken& cancel)
        : slot(transactions.attach_session(0, &cancel)),
          transaction(transactions.begin(*slot, {.read_only = true})) {}

    const std::unique_ptr<SessionSlot> slot;
    const std::unique_ptr<Transaction> transaction;
};

}  // namespace

Result<StorageInventoryPtr> StorageUsage::inventory(Timestamp at, CancelToken& cancel) {
    const Unmetered of_node;  // it covers all tenants, and outlives the statement
    const std::uint64_t replacements = storage_.store().replacements();
    std::unique_lock lock(mutex_);
    const StorageInventoryPtr older =
        replacements == replacements_ && inventory_at_ <= at ? inventory_ : nullptr;
    const Timestamp since = inventory_at_;
    lock.unlock();
    const StorageInventoryPtr known =
        TRY(read_storage_inventory(storage_.store(), at, older, since, cancel));
    lock.lock();
    if (at < inventory_at_) return known;
    inventory_ = known;
    inventory_at_ = at;
    replacements_ = replacements;
    if (known == older) return known;
    std::map<SpanKey, Size> kept;
    for (const StorageInventory::Item& item : known->items)
        kept.insert(sizes_.extract(SpanKey{item.span.start, item.span.end}));
    sizes_ = std::move(kept);
    return known;
}

Result<std::int64_t> StorageUsage::bytes_at(const KeySpan& span, Timestamp at,
                                            CancelToken& cancel) {
    CommittedRows& rows = storage_.transactions().rows();
    // In a cluster, the rows of temporary tables are stored after their commit timestamp has become visible.
    if (rows.is_local(span.start)) return rows.logical_bytes(span, std::nullopt, at, cancel);
    const SpanKey key{span.start, span.end};
    std::unique_lock lock(mutex_);
    const auto found = sizes_.find(key);
    const std::optional<Size> known =
        found == sizes_.end() ? std::nullopt : std::optional(found->second);
    lock.unlock();

    std::optional<std::int64_t> bytes;
    if (known) {
        Result<std::int64_t> growth =
            rows.logical_bytes(span, std::min(known->at, at), std::max(known->at, at), cancel);
        if (growth.ok())
            bytes = known->at < at ? known->bytes + *growth : known->bytes - *growth;
        else if (growth.error().state() != SqlState::kSnapshotTooOld)
            return growth.take_error();
    }
    if (!bytes) bytes = TRY(rows.logical_bytes(span, std::nullopt, at, cancel));
    const Unmetered of_node;
    lock.lock();
    if (Size& size = sizes_[key]; size.at < at) size = {at, *bytes};
    return *bytes;
}

Status StorageUsage::seal_ledgers(std::span<const Oid> objects, CancelToken& cancel) {
    TransactionManager& transactions = storage_.transactions();
    const UsageReader reader(transactions, cancel);
    const Timestamp at = TRY(reader.transaction->begin_statement()).timestamp;
    const StorageInventoryPtr all = TRY(inventory(at, cancel));
    std::set<Oid> databases;
    for (const Oid object : objects)
        for (const std::size_t item : all->items_of(object))
            if (all->items[item].is_ledger) databases.insert(all->items[item].database);
    for (const Oid database : databases) {
        KeyValueBatch unsealed;
        TRY(storage_.store()
                .scan(KeySpan::of_prefix(ledger_key(database, LedgerRow::kHead)), at,
                      Direction::kForward)
                ->next(unsealed, 1));
        if (unsealed.empty() || storage_.disk_space().is_full()) continue;
        const auto slot = transactions.attach_session(0, &cancel);
        slot->set_database(database);
        // The caller's own transaction may have locked the ledger for an erasure.
        slot->set_lock_timeout(std::chrono::seconds(10));
        Status sealed = seal_ledger_entries(storage_, *slot, database);
        if (!sealed.ok() && sealed.error().state() != SqlState::kLockNotAvailable) return sealed;
    }
    return {};
}

Result<StorageUsage::Measurement> StorageUsage::measure(std::span<const Oid> objects,
                                                        CancelToken& cancel) {
    TRY(seal_ledgers(objects, cancel));
    const UsageReader reader(storage_.transactions(), cancel);
    const Timestamp at = TRY(reader.transaction->begin_statement()).timestamp;
    Measurement result{TRY(inventory(at, cancel)), {}};
    std::map<Oid, std::int64_t> prepared;
    TRY(scan_system_rows(storage_.store(), PreparedTransaction::head_keys(), at, cancel,
                         [&](std::string_view, std::string_view head) -> Status {
                             const auto transaction = TRY(PreparedTransaction::decode(head));
                             for (const auto& [holder, bytes] : transaction.charges)
                                 prepared[holder] += bytes;
                             return {};
                         }));
    for (const Oid object : objects) {
        std::int64_t bytes = prepared[object];
        for (const std::size_t position : result.inventory->items_of(object))
            if (const auto& item = result.inventory->items[position]; !item.is_temporary)
                bytes += TRY(bytes_at(item, at, cancel));
        result.bytes.push_back(bytes);
    }
    return result;
}

Result<std::vector<std::int64_t>> StorageUsage::temporary_bytes(std::span<const Oid> objects,
                                                                CancelToken& cancel) {
    const UsageReader reader(storage_.transactions(), cancel);
    const Timestamp at =
        TRY(reader.transaction->begin_statement(storage_.transactions().visible())).timestamp;
    const StorageInventoryPtr all = TRY(inventory(at, cancel));
    std::vector<std::int64_t> result;
    for (const Oid object : objects) {
        std::int64_t bytes = 0;
        for (const std::size_t item : all->items_of(object))
            if (all->items[item].is_temporary)
                bytes += TRY(bytes_at(all->items[item].span, at, cancel));
        result.push_back(bytes);
    }
    return result;
}

}  // namespace aerolith
