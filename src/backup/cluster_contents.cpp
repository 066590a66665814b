#include "backup/cluster_contents.h"

#include "cluster/state/state_names.h"
#include "ddl/catalog/catalog_store.h"
#include "ddl/catalog/large_object_store.h"
#include "ddl/catalog/system_sequences.h"
#include "executor/rows/table_format.h"
#include "storage/mvcc/ledger_keys.h"
#include "storage/mvcc/mvcc_store.h"
#include "txn/cleanup/retention.h"
#include "txn/commit/xid_registry.h"
#include "txn/sequences/sequence_manager.h"

namespace aerolith {

Result<std::vector<CatalogPtr>> load_catalogs(Transaction& transaction, Timestamp moment,
                                              const std::set<Oid>& only) {
    const CatalogPtr shared = TRY(CatalogStore(transaction, kPostgresDatabase).load(moment));
    std::vector<CatalogPtr> catalogs;
    for (const auto& [database, descriptor] : shared->databases())
        if (only.empty() || only.contains(database))
            catalogs.push_back(TRY(CatalogStore(transaction, database).load(moment)));
    return catalogs;
}

std::vector<std::pair<RelationPtr, CatalogPtr>> permanent_relations(
    const std::vector<CatalogPtr>& catalogs) {
    std::vector<std::pair<RelationPtr, CatalogPtr>> relations;
    for (const CatalogPtr& catalog : catalogs)
        for (const auto& [oid, relation] : catalog->relations())
            if (!relation->temporary) relations.emplace_back(relation, catalog);
    std::ranges::sort(relations, {}, [](const auto& each) { return each.first->oid; });
    return relations;
}

std::map<SequenceId, std::int64_t> sequences_of(const std::vector<CatalogPtr>& catalogs) {
    std::map<SequenceId, std::int64_t> starts{
        {kOidSequence, kOidOptions.start},
        {kRowIdSequence, kRowIdOptions.start},
        {kTransactionIdSequence, kTransactionIdOptions.start}};
    for (const auto& [relation, catalog] : permanent_relations(catalogs))
        if (const std::optional<SequenceDescriptor>& sequence = relation->sequence)
            starts[{relation->oid, sequence->generation}] =
                sequence->restart.value_or(sequence->start);
    return starts;
}

std::set<IndexId> storages_of(const std::vector<CatalogPtr>& catalogs) {
    std::set<IndexId> storages{kDescriptorIndex,      kNameIndex,      kLargeObjectIndex,
                               kLargeObjectPageIndex, kRetentionIndex, kLedgerIndex,
                               kLedgerBlockIndex};
    for (const auto& [relation, catalog] : permanent_relations(catalogs)) {
        if (!relation->has_rows()) continue;
        for (const IndexId storage : relation->storages()) storages.insert(storage);
        // A later commit may make it the table.
        if (const std::optional<RowCopy>& copy = relation->copy)
            storages.insert(copy->storages.begin(), copy->storages.end());
    }
    return storages;
}

KeySpan keys_of_database(IndexId storage, Oid database) {
    std::string prefix = index_prefix(storage);
    append_big(prefix, database);
    return KeySpan::of_prefix(prefix);
}

bool is_system_storage(IndexId storage) {
    return storage < kFirstUserIndex || storage == kLedgerBlockIndex;
}

std::optional<Oid> database_of_key(std::string_view key) {
    if (key.size() < sizeof(IndexId) + sizeof(Oid) ||
        !is_system_storage(load_big<IndexId>(key.data())))
        return std::nullopt;
    return load_big<Oid>(key.data() + sizeof(IndexId));
}

Result<std::vector<StateChange>> logged_sequences(MvccStore& store, Timestamp after) {
    std::vector<StateChange> states;
    const auto each = store.iterate_state(state_names::kSequencePrefix);
    for (each->seek(state_names::kSequencePrefix); each->valid(); each->next())
        states.push_back({after, std::string(each->key()), std::string(each->value())});
    TRY(each->status());
    return states;
}

Result<std::int64_t> assigned_once(SequenceId sequence, NodeStorage& storage) {
    // The sequence is exhausted after its first value, so concurrent first callers agree.
    const SequenceOptions once{.start = system_clock().wall_micros(), .increment = INT64_MAX};
    const SequenceState state = TRY(storage.sequences().state(sequence, once));
    if (state.is_called) return state.last_value;
    TRY(storage.sequences().take(sequence, once));
    return TRY(storage.sequences().state(sequence, once)).last_value;
}

Result<std::int64_t> timeline_of(NodeStorage& storage) {
    return assigned_once(kTimelineSequence, storage);
}

Result<std::int64_t> begin_timeline(NodeStorage& storage) {
    const std::int64_t timeline = system_clock().wall_micros();
    SequenceCache cache;
    TRY(storage.sequences().setval(cache, kTimelineSequence, {}, timeline, true, {}));
    return timeline;
}

Status scan_entries(
    Transaction& transaction, const Snapshot& snapshot, const KeySpan& span, CancelToken& cancel,
    const std::function<Result<bool>(std::string_view key, std::string_view row)>& each) {
    const std::unique_ptr<ScanCursor> cursor = TRY(transaction.scan(snapshot, span));
    KeyValueBatch batch;
    batch.read_once();
    for (;;) {
        TRY(cancel.check());
        TRY(cursor->next(batch, kVectorSize));
        if (batch.empty()) return {};
        for (std::size_t i = 0; i < batch.size(); ++i)
            if (!TRY(each(batch.key(i), batch.value(i)))) return {};
    }
}

}  // namespace aerolith
