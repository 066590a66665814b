#pragma once

#include "cluster/placement/placement.h"
#include "runtime/wait.h"
#include "storage/version_scan.h"
#include "txn/rows/row_messages.h"
#include "txn/rows/rows_ahead.h"

namespace aerolith {

class PeerNetwork;
class Replica;
struct SegmentPiece;
struct SegmentRequest;

/// Where a node of a cluster finds rows that it does not have itself.
struct RowSources {
    const Placement& placement;
    PeerNetwork& network;
    const Replica& replica;  ///< of the first group: what this node has applied
};

/// Committed rows as transactions read them: this node's, and those that only others have. Of these
/// a read asks a node that has them, and another one when that fails; 57P03 when none can be
/// reached, 72000 when none can answer for a snapshot as old. Thread-safe.
class CommittedRows {
  public:
    /// `sources`: nullptr for a node that has all rows. Outlives this.
    CommittedRows(MvccStore& store, const RowSources* sources) : store_(store), sources_(sources) {}

    Result<bool> get(std::string_view key, Timestamp at, RowBuffer& out, CancelToken& cancel) {
        if (is_here(key, at)) [[likely]] {
            Result<bool> found = store_.get(key, at, out);
            if (is_here(key, at)) [[likely]]
                return found;
        }
        return get_placed(key, at, out, cancel);
    }
    /// Adds rows of these keys that are at other nodes, with one request for many. What it does not
    /// get, for one reason or another, get() does.
    Status get_ahead(std::vector<std::string> keys, Timestamp at, RowsAhead& rows,
                     CancelToken& cancel);
    /// `since`: the oldest snapshot for which what has become of the row is of interest.
    Result<MvccStore::Version> latest(std::string_view key, Timestamp since, RowBuffer& out,
                                      CancelToken& cancel);
    /// Returns false only if no commit after `snapshot` has written the key. Reads nothing.
    bool may_have_changed(std::string_view key, Timestamp snapshot) const {
        return !all_here() || store_.may_have_changed(key, snapshot);
    }
    Result<bool> keys_kept_since(std::string_view key, Timestamp at, CancelToken& cancel);
    /// Whether no key of the span has a version of any age.
    Result<bool> untouched(const KeySpan& span, CancelToken& cancel);
    std::unique_ptr<ScanCursor> scan(KeySpan span, Timestamp at, Direction direction,
                                     CancelToken& cancel);
    /// See MvccStore::scan_written; false also where this node has not had the rows all that time.
    Result<bool> scan_written(const KeySpan& span, Timestamp since, Timestamp at,
                              const MvccStore::ChangeVisitor& each);
    /// The versions of all rows that begin or end in (from, to], some of them twice; those that began before come
    /// without their row. REQUIRES: `to` is visible; a snapshot at `from` is held.
    Status scan_changes(Timestamp from, Timestamp to, const VersionVisitor& each,
                        CancelToken& cancel);
    /// 72000: of some rows no node has the versions since then. REQUIRES: a snapshot of then is held.
    Status check_kept(Timestamp since, CancelToken& cancel);
    /// Whether this node has had all rows since then.
    bool has_all(Timestamp since) const;
    /// Returns whether no row of the span has a placement, so that every node stores all of them.
    bool is_on_all_nodes(const KeySpan& span) const;
    /// See SegmentStore; only of what this node has.
    SegmentPiece first_piece(const SegmentRequest& request, const KeySpan& span, Timestamp at);
    void missed_segments(const SegmentRequest& request, const KeySpan& span, std::size_t rows);
    /// See MvccStore::divide; where rows lie at different nodes it is cut too.
    Result<std::vector<KeySpan>> divide(const KeySpan& span, std::size_t parts,
                                        CancelToken& cancel);
    /// See OrderedStore::approximate_bytes; of rows that cannot be reached nothing.
    std::uint64_t approximate_bytes(const KeySpan& span);

  private:
    class PlacedCursor;

    /// To be asked before a read of the store and behind it.
    bool all_here() const { return !sources_ || sources_->placement.is_everywhere(); }
    bool is_here(std::string_view key, Timestamp at) const {
        return !sources_ || sources_->placement.serves(key, at);
    }
    Result<bool> get_placed(std::string_view key, Timestamp at, RowBuffer& out,
                            CancelToken& cancel);
    /// What this node's store says, if it can answer by then still; else what another node does.
    /// Nothing when parts of the span have just gone different ways.
    Result<std::optional<RowAnswer>> try_to_ask(const RowQuestion& question, CancelToken& cancel);
    /// An empty answer then.
    Result<RowAnswer> ask(const RowQuestion& question, CancelToken& cancel);
    /// Of what the same nodes have all of.
    KeySpan first_piece(const KeySpan& span) const;

    MvccStore& store_;
    const RowSources* const sources_;
};

/// Asks those in turn that have the span. Nothing: this node has it by now.
Result<std::optional<RowAnswer>> ask_for_rows(const RowSources& sources,
                                              const RowQuestion& question, CancelToken& cancel);

}  // namespace aerolith
