#pragma once

#include "cluster/shards/group_ownership.h"
#include "storage/mvcc/mvcc_store.h"
#include "txn/protocol/prefetched_versions.h"
#include "txn/protocol/row_messages.h"

namespace aerolith {

/// Executes a row read request, from this or another node, against the local store. REQUIRES: the store has the rows.
Result<RowReadResponse> execute_row_read(MvccStore& store, const RowReadRequest& question);

/// Returns the newest committed version of `key`, or nullopt if MvccStore::follow() from `since` has another result.
Result<std::optional<PrefetchedVersions::Version>> read_newest_version(MvccStore& store,
                                                                       std::string_view key,
                                                                       Timestamp since);

/// Returns whether the request needs the versions that were visible at RowReadRequest::at.
bool reads_at_snapshot(RowReadKind kind);

/// Returns whether a commit after the snapshot may have written a key that `answer` covers. Such a key need not have a
/// row. REQUIRES: `answer` is the result of `question`, whose kind is kRow, kRows or kScan.
Result<bool> has_newer_version(MvccStore& store, const RowReadRequest& question,
                               const RowReadResponse& answer);

/// Returns the highest commit timestamp that can affect the result of `read`.
Timestamp newest_version_read(const RowReadRequest& read);

/// Returns whether `read` concerns only the given keys.
bool reads_within(const RowReadRequest& read, const SpanSet& keys);
/// Executes the read on the local store. Call check_group_horizon() afterwards.
Result<RowReadResponse> read_group_rows(MvccStore& store, const RowReadRequest& read);
/// Fails with 72000 if the snapshot of `read` is too old.
Status check_group_horizon(const MvccStore& store, const GroupOwnership& ownership,
                           const RowReadRequest& read);

}  // namespace aerolith
