#pragma once

#include <functional>
#include <set>

#include "catalog/catalog.h"
#include "storage/mvcc/change_tracker.h"
#include "storage/mvcc/mvcc_store.h"
#include "txn/node/node_storage.h"
#include "txn/sequences/sequence_source.h"
#include "txn/transaction.h"

namespace aerolith {

/// Returns the catalog of each database in OID order, as committed at `moment` plus the transaction's own writes. A
/// non-empty `only` restricts the result to those databases.
Result<std::vector<CatalogPtr>> load_catalogs(Transaction& transaction, Timestamp moment,
                                              const std::set<Oid>& only = {});
/// Returns the non-temporary relations of all `catalogs` in OID order, each with its catalog.
std::vector<std::pair<RelationPtr, CatalogPtr>> permanent_relations(
    const std::vector<CatalogPtr>& catalogs);

/// Returns all non-temporary sequences, including the system sequences, each with its start value.
std::map<SequenceId, std::int64_t> sequences_of(const std::vector<CatalogPtr>& catalogs);
/// Returns the storage IDs (key prefixes) of all non-temporary data, including the catalog's own rows.
std::set<IndexId> storages_of(const std::vector<CatalogPtr>& catalogs);

/// Returns the key range that belongs to `database` within `storage`, the key prefix of a system index such as the
/// catalog. `kInvalidOid` selects the keys shared by all databases.
KeySpan keys_of_database(IndexId storage, Oid database);
/// Returns whether all databases share the storage, so that its keys begin with a database's OID.
bool is_system_storage(IndexId storage);
/// Returns the database that a key of a system index (such as the catalog) belongs to, or `nullopt` for any other key.
std::optional<Oid> database_of_key(std::string_view key);

/// Returns the durably logged state of every sequence on this node, which is what crash recovery would see. Each
/// result's StateChange::after is set to `after`.
Result<std::vector<StateChange>> logged_sequences(MvccStore& store, Timestamp after);

/// Returns the value of a system sequence that identifies the cluster. The first call sets it to the current time.
Result<std::int64_t> assigned_once(SequenceId sequence, NodeStorage& storage);
/// Returns the timeline ID, assigning one on first use. The ID distinguishes this cluster's commit history from that of
/// every other cluster, including one that was restored or recovered from it.
Result<std::int64_t> timeline_of(NodeStorage& storage);
/// Assigns a new timeline ID to the cluster and returns it.
Result<std::int64_t> begin_timeline(NodeStorage& storage);

/// Calls `each` for every entry of `span` that is visible to `snapshot`, until `each` returns false.
Status scan_entries(
    Transaction& transaction, const Snapshot& snapshot, const KeySpan& span, CancelToken& cancel,
    const std::function<Result<bool>(std::string_view key, std::string_view row)>& each);

}  // namespace aerolith
