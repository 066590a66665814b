#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <optional>

#include "cluster/placement/placed_range.h"

namespace aerolith {

class ApplyBatch;
class MvccStore;

/// Tracks which nodes store which rows, as of this node's applied log. Thread-safe; only the applying thread changes
/// it.
///
/// A reader of the local store must check the placement again after its read: rows leave the placement before they are
/// deleted from the store.
class Placement {
  public:
    explicit Placement(RaftNode self)
        : self_(self), ranges_(std::make_shared<const PlacedRanges>()) {}

    RaftNode self() const { return self_; }
    /// Returns whether every node stores all rows.
    bool is_everywhere() const { return everywhere_.load(std::memory_order_acquire); }
    std::shared_ptr<const PlacedRanges> ranges() const;

    /// A key range and the nodes that can serve it.
    struct Piece {
        KeySpan span;
        bool here = true;
        std::vector<RaftNode> elsewhere;  ///< nodes that can serve it if `here` is false
    };
    /// Returns the first subrange of `span`, in scan direction, that one set of nodes can serve at snapshot `at`.
    Piece first_piece(const KeySpan& span, Direction direction, Timestamp at) const;
    /// Returns whether this node can serve all of `span` at snapshot `at`.
    bool serves(const KeySpan& span, Timestamp at) const;
    bool serves(std::string_view key, Timestamp at) const;

    /// Returns whether `node` currently has a complete copy of `span`.
    bool is_at(RaftNode node, const KeySpan& span) const;
    /// Returns whether `node` has the only complete copy of some range.
    bool has_only_copy(RaftNode node) const;
    /// Returns whether other nodes may rely on rows that `node` holds or has started to copy, given that it has applied
    /// the log up to index `applied`.
    bool counts_on(RaftNode node, RaftIndex applied) const;
    /// Returns the oldest snapshot that this node is backfilling from, or `nullopt`. Versions visible at it must not be
    /// garbage-collected.
    std::optional<Timestamp> oldest_backfill_snapshot() const;
    /// Returns the ranges that this node is backfilling.
    std::vector<PlacedRange> fills() const;
    /// Returns the log index of this node's last snapshot installation if that erased rows which the node must backfill
    /// again; otherwise `nullopt`.
    std::optional<RaftIndex> lost_at() const;

    // --- Only on the applying thread
    /// Returns whether this node stores writes to `key`.
    bool applies_to(std::string_view key) const;
    /// Returns whether this node stores writes to any key in `span`.
    bool keeps_any(const KeySpan& span) const {
        return is_everywhere() || has_any(*ranges(), span);
    }
    /// Reads the placement from the store.
    Status load(MvccStore& store);
    /// Applies the ranges of a PlaceRows command at timestamp `now` and log index `index`. Adds to `batch` the deletion
    /// of the rows that this node no longer holds.
    void follow(std::vector<PlacedRange> commanded, Timestamp now, RaftIndex index,
                ApplyBatch& batch);
    /// Removes the ranges under a key prefix whose rows have been dropped permanently.
    void discard(std::string_view prefix);

  private:
    bool has(const PlacedRange& range) const;
    bool has_any(const PlacedRanges& ranges, const KeySpan& span) const;
    bool can_answer(const PlacedRange& range, Timestamp at) const;
    void publish(PlacedRanges ranges);

    const RaftNode self_;
    std::atomic<bool> everywhere_{true};
    std::atomic<std::uint64_t> lost_{0};
    mutable std::mutex mutex_;
    std::shared_ptr<const PlacedRanges> ranges_;
};

/// Returns `range` with kWhenApplied replaced by `now` and kWhereApplied by `index`.
PlacedRange applied_at(PlacedRange range, Timestamp now, RaftIndex index);

/// Deletes from a newly installed snapshot the rows of all key ranges that only some nodes store, since they are the
/// source node's replicas. Records the applied index, so that this node backfills its own replicas again. Call before
/// completing the installation.
Status drop_foreign_rows(MvccStore& store);

}  // namespace aerolith
