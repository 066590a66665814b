#include "features/quotas/storage_usage.h"

#include <set>

#include "catalog/ledger_options.h"
#include "catalog/predefined_roles.h"
#include "cluster/shards/shard_map.h"
#include "ddl/catalog/catalog_store.h"
#include "ddl/catalog/large_object_store.h"
#include "replication/ledger/ledger_sealer.h"
#include "storage/mvcc/ledger_keys.h"
#include "storage/mvcc/mvcc_store.h"
#include "storage/spill/spill_space.h"
#include "txn/node/disk_space_guard.h"
#include "txn/prepared/prepared_transaction.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

KeySpan system_index_span(auto... prefix) {
    return KeySpan::of_prefix(with_big_endian({}, prefix...));
}

/// Visits rows that every node stores.
Status scan_system_rows(
    MvccStore& store, const KeySpan& span, Timestamp at, CancelToken& cancel,
    const std::function<Status(std::string_view key, std::string_view row)>& visit) {
    const Pause pause = yielding_pause(&cancel);
    const auto cursor = store.scan(span, at, Direction::kForward);
    for (KeyValueBatch batch;;) {
        TRY(cursor->next(batch, 64));
        if (batch.empty()) return {};
        for (std::size_t i = 0; i < batch.size(); ++i) TRY(visit(batch.key(i), batch.value(i)));
        TRY(pause());
    }
}

class InventoryReader {
  public:
    InventoryReader(MvccStore& store, Timestamp at, CancelToken& cancel)
        : store_(store), at_(at), cancel_(cancel) {}

    Result<StorageInventoryPtr> read() {
        TRY(scan_system_rows(store_, system_index_span(kDescriptorIndex), at_, cancel_,
                             std::bind_front(&InventoryReader::add_descriptor, this)));
        for (const auto& [oid, database] : result_->shared.databases()) {
            add_ledger(oid);
            TRY(add_large_objects(oid));
        }
        return StorageInventoryPtr(std::move(result_));
    }

  private:
    /// The roles and databases sort before the relations.
    Status add_descriptor(std::string_view key, std::string_view row) {
        const ObjectClass object_class = TRY(parse_descriptor_key(key)).object_class;
        if (object_class == ObjectClass::kRole || object_class == ObjectClass::kDatabase)
            return decode_foreign_catalog_row(key, row, result_->shared);
        if (object_class != ObjectClass::kRelation) return {};
        const RelationDescriptor table = TRY(decode_relation(row));
        if (!table.has_rows()) return {};
        const auto database = load_big<Oid>(key.data() + sizeof(IndexId));
        std::vector<IndexId> storages = table.storages();
        if (table.copy)
            storages.insert(storages.end(), table.copy->storages.begin(),
                            table.copy->storages.end());
        for (const IndexId storage : storages)
            add({system_index_span(storage), database, table.owner, table.temporary});
        if (const LedgerTableId id = ledger_table_id(table)) ledgers_[database][id] = table.owner;
        return {};
    }

    /// The history of dropped tables lies between that of the others. The audit log is not counted.
    void add_ledger(Oid database) {
        RowBuffer row;
        const Result<bool> is_sealed = store_.get(ledger_key(database, LedgerRow::kSize), at_, row);
        // A database without a ledger must not depend on the commit group of the blocks.
        if (!ledgers_.contains(database) && is_sealed.ok() && !*is_sealed) return;
        std::string next = prefix_end(ledger_key(database, LedgerRow::kBlock, kAuditLedgerTable));
        for (const auto& [id, owner] : ledgers_[database]) {
            const KeySpan blocks = KeySpan::of_prefix(ledger_key(database, LedgerRow::kBlock, id));
            add({{std::exchange(next, blocks.end), blocks.start}, database});
            add({blocks, database, owner, false, true});
        }
        add({{next, prefix_end(ledger_key(database, LedgerRow::kBlock))}, database});
    }

    /// Consecutive objects of one owner form one item.
    Status add_large_objects(Oid database) {
        Oid first = 0, owner = kInvalidOid;
        const auto end_run = [&](std::optional<Oid> next) {
            for (const IndexId index : {kLargeObjectIndex, kLargeObjectPageIndex})
                add({{with_big_endian({}, index, database, first),
                      next ? with_big_endian({}, index, database, *next)
                           : system_index_span(index, database).end},
                     database,
                     owner});
        };
        TRY(scan_system_rows(store_, system_index_span(kLargeObjectIndex, database), at_, cancel_,
                             [&](std::string_view, std::string_view row) -> Status {
                                 const LargeObjectDescriptor object = TRY(decode_large_object(row));
                                 if (object.owner != owner && owner != kInvalidOid) {
                                     end_run(object.oid);
                                     first = object.oid;
                                 }
                                 owner = object.owner;
                                 return {};
                             }));
        if (owner != kInvalidOid) end_run(std::nullopt);
        return {};
    }

    void add(StorageInventory::Item item) {
        const auto found = result_->shared.databases().find(item.database);
        if (found == result_->shared.databases().end() || item.span.start >= item.span.end) return;
        const DatabaseDescriptor& database = *found->second;
        const QuotaSet quotas = quotas_covering(result_->shared, database, item.owner);
        std::set<Oid> objects(quotas.begin(), quotas.end());
        objects.insert(
            {database.oid, item.owner == kDatabaseOwnerRole ? database.owner : item.owner});
        for (const Oid object : objects) result_->charged[object].push_back(result_->items.size());
        result_->items.push_back(std::move(item));
    }

    MvccStore& store_;
    const Timestamp at_;
    CancelToken& cancel_;
    std::shared_ptr<StorageInventory> result_ = std::make_shared<StorageInventory>();
    std::map<Oid, std::map<LedgerTableId, Oid>> ledgers_;  // the owners, by database
};

/// Holds a snapshot outside the transaction of any session.
struct UsageReader {
    UsageReader(TransactionManager& transactions, CancelToken& cancel)
        : slot(transactions.attach_session(0, &cancel)),
          transaction(transactions.begin(*slot, {.read_only = true})) {}

    const std::unique_ptr<SessionSlot> slot;
    const std::unique_ptr<Transaction> transaction;
};

}  // namespace

std::span<const std::size_t> StorageInventory::items_of(Oid object) const {
    const auto found = charged.find(object);
    return found == charged.end() ? std::span<const std::size_t>() : found->second;
}

Result<bool> StorageUsage::is_unchanged(Timestamp since, Timestamp at) {
    for (const IndexId index : {kDescriptorIndex, kLargeObjectIndex})
        if (!TRY(storage_.store().scan_written(system_index_span(index), since, at,
                                               [](std::string_view, auto) { return false; })))
            return false;
    return true;
}

Result<StorageInventoryPtr> StorageUsage::inventory(Timestamp at, CancelToken& cancel) {
    const std::uint64_t replacements = storage_.store().replacements();
    std::unique_lock lock(mutex_);
    StorageInventoryPtr known = replacements == replacements_ ? inventory_ : nullptr;
    const Timestamp known_at = inventory_at_;
    lock.unlock();
    const bool is_valid = known && TRY(is_unchanged(std::min(known_at, at), at));
    if (!is_valid) known = TRY(InventoryReader(storage_.store(), at, cancel).read());
    lock.lock();
    if (at < inventory_at_) return known;
    inventory_ = known;
    inventory_at_ = at;
    replacements_ = replacements;
    if (is_valid) return known;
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
                bytes += TRY(bytes_at(item.span, at, cancel));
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
