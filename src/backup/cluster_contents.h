#pragma once

#include <functional>
#include <set>

#include "catalog/catalog.h"
#include "storage/change_watch.h"
#include "storage/mvcc_store.h"
#include "txn/node_storage.h"
#include "txn/sequence_source.h"
#include "txn/transaction.h"

namespace aerolith {

/// Of each database, by their OIDs, as committed at the moment and with what the transaction has written.
/// `only`: of these; empty: of all.
Result<std::vector<CatalogPtr>> load_catalogs(Transaction& transaction, Timestamp moment,
                                              const std::set<Oid>& only = {});
/// Those that are not temporary, of all these databases, by their OIDs; each with its catalog.
std::vector<std::pair<RelationPtr, CatalogPtr>> lasting_relations(
    const std::vector<CatalogPtr>& catalogs);

/// Those of the system too, each with the value that it begins with.
std::map<SequenceId, std::int64_t> sequences_of(const std::vector<CatalogPtr>& catalogs);
/// All that has rows which last, the catalog too.
std::set<IndexId> storages_of(const std::vector<CatalogPtr>& catalogs);

/// The keys that a database has in a storage of the system; invalid: those that all share.
KeySpan keys_of_database(IndexId storage, Oid database);
/// Whose the key is; nothing: it is in no storage of the system.
std::optional<Oid> database_of_key(std::string_view key);

/// The states of all sequences as this node has them now, said to be of `after`.
Result<std::vector<StateChange>> logged_sequences(MvccStore& store, Timestamp after);

/// Tells a cluster's line of commits from that of any other, also of one that was restored or recovered
/// from it. It is given when it is first asked for.
Result<std::int64_t> timeline_of(NodeStorage& storage);
/// Gives it another.
Result<std::int64_t> begin_timeline(NodeStorage& storage);

/// `each` gives whether it wants more.
Status scan_entries(
    Transaction& transaction, const Snapshot& snapshot, const KeySpan& span, CancelToken& cancel,
    const std::function<Result<bool>(std::string_view key, std::string_view row)>& each);

}  // namespace aerolith
