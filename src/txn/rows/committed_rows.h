#pragma once

#include <atomic>

#include "cluster/shards/span_set.h"
#include "runtime/wait.h"
#include "storage/mvcc/version_scan.h"
#include "txn/protocol/group_layout.h"
#include "txn/protocol/prefetched_versions.h"
#include "txn/protocol/row_messages.h"
#include "txn/rows/read_batcher.h"

namespace aerolith {

class CommitGroups;
class Journals;
struct SegmentPiece;
struct SegmentRequest;

/// The components through which a cluster node reads rows that are stored on other nodes.
struct RowSources {
    CommitGroups* groups = nullptr;  ///< they serve all rows of user tables
    Journals* journals = nullptr;    ///< set together with `groups`
};

/// Reads committed rows for transactions, from the local store or from the commit group that owns them. Methods fail
/// with 57P03 if that group is unavailable, and with 72000 if it has no data for so old a snapshot. Thread-safe.
class CommittedRows {
  public:
    /// `sources` is nullptr on a node that stores all rows. Otherwise it must outlive this object.
    CommittedRows(MvccStore& store, const RowSources* sources) : store_(store), sources_(sources) {}

    /// Reads the row at `key` as of `time` into `out`, and returns whether it exists. See Transaction::get() for `batcher`
    /// and `next_keys`.
    Result<bool> get(std::string_view key, ReadTime time, RowBuffer& out, CancelToken& cancel,
                     ReadBatcher* batcher = nullptr,
                     std::span<const std::string_view> next_keys = {}) {
        if (!is_in_group(key)) [[likely]]
            return store_.get(key, time.at, out, next_keys);
        return get_placed({*groups(), time, cancel}, key, out, batcher, next_keys);
    }
    /// Returns the newest version of `key` and copies its row to `out`. The read goes to a node that has the row's
    /// history back to `since`.
    Result<MvccStore::Version> latest(std::string_view key, Timestamp since, RowBuffer& out,
                                      CancelToken& cancel);
    /// Like latest(), but reads those of `keys` that are stored on other nodes, in batched requests. Best effort.
    /// Omits the keys for which follow() has a different result.
    PrefetchedVersions prefetch_latest(std::span<const std::string_view> keys, Timestamp since,
                                       CancelToken& cancel);
    /// Returns the fate of the table row that had `key` at `since`; see MvccStore::follow().
    Result<MvccStore::Version> follow(std::string_view key, Timestamp since, RowBuffer& out,
                                      CancelToken& cancel);
    /// Returns false only if no commit after `snapshot` has written the key. Performs no I/O.
    bool may_have_changed(std::string_view key, Timestamp snapshot) const {
        return !has_all() || store_.may_have_changed(key, snapshot);
    }
    Result<bool> keys_kept_since(std::string_view key, Timestamp at, CancelToken& cancel);
    /// Returns true if no key in `span` has any version.
    Result<bool> untouched(const KeySpan& span, CancelToken& cancel);
    std::unique_ptr<ScanCursor> scan(KeySpan span, ReadTime time, Direction direction,
                                     CancelToken& cancel, const ScanHints& hints = {});
    /// Calls `each` for every key in `span` modified after `since`, as MvccStore::scan_written() does. Returns false if
    /// the scan is incomplete, which includes the case that this node has not stored the rows for the whole period.
    Result<bool> scan_written(const KeySpan& span, Timestamp since, Timestamp at,
                              const MvccStore::ChangeVisitor& each);
    /// Visits all row versions that were created or superseded in (from, to], possibly more than once. Versions created
    /// earlier are passed without their row. Skips the keys of commit groups that are in `omitted`.
    /// REQUIRES: `to` is visible, and a snapshot at `from` is held.
    Status scan_changes(Timestamp from, Timestamp to, const VersionVisitor& each,
                        CancelToken& cancel, const SpanSet& omitted = {});
    /// Returns whether this node can serve all rows.
    bool has_all() const { return !groups(); }
    /// Returns whether this node always has all rows of the span, because they belong to no commit group.
    bool is_always_here(const KeySpan& span) const;
    /// Returns the leading subrange of `span` for a columnar scan; see SegmentStore::first_piece(). Only rows stored on
    /// this node get a cursor.
    SegmentPiece first_piece(const SegmentRequest& request, const KeySpan& span, ReadTime time);
    void missed_segments(const SegmentRequest& request, const KeySpan& span, std::size_t rows);
    /// Like MvccStore::divide, but also splits wherever the set of nodes that store the rows changes. Sends no
    /// message if `parts` is 1. With `at`, it waits for the commits up to that timestamp, and fails if a group is
    /// unavailable. Otherwise a replica that lags can answer, and unreachable rows are not divided.
    Result<std::vector<KeySpan>> divide(const KeySpan& span, std::size_t parts, CancelToken& cancel,
                                        Timestamp at = {});
    /// Returns the estimated size of the rows in `span`, wherever they are stored. Unreachable rows count as 0.
    /// Waits briefly for local replicas that lack the commits up to `at`, if that is given.
    std::uint64_t approximate_bytes(const KeySpan& span, Timestamp at = {});
    /// Returns the exact bytes of the keys and rows in `span` at the snapshot `at`, which the nodes that store them add
    /// up. With `since`, returns the growth since then and reads only the changes, or fails with 72000 if it cannot.
    /// REQUIRES: `span` is within one index.
    Result<std::int64_t> logical_bytes(const KeySpan& span, std::optional<Timestamp> since,
                                       Timestamp at, CancelToken& cancel);
    /// Returns nullptr on a standalone node.
    CommitGroups* groups() const { return sources_ ? sources_->groups : nullptr; }
    /// Returns whether a commit group owns the key.
    bool is_in_group(std::string_view key) const { return groups() && GroupLayout::is_data(key); }
    /// Returns whether the key belongs to a temporary table in a cluster, and so needs neither a lock nor the log.
    bool is_local(std::string_view key) const { return groups() && key >= kFirstLocalKey; }

  private:
    class PlacedCursor;

    Result<bool> get_placed(const ReadBatcher::Source& source, std::string_view key, RowBuffer& out,
                            ReadBatcher* batcher, std::span<const std::string_view> next_keys);
    /// Answers from the commit group that owns the keys, or else from the local store.
    Result<RowReadResponse> ask(const RowReadRequest& question, CancelToken& cancel);
    /// Returns the longest prefix of `span` that one group owns.
    KeySpan first_piece(const KeySpan& span) const;

    MvccStore& store_;
    const RowSources* const sources_;
};

}  // namespace aerolith
