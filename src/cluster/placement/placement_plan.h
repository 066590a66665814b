#pragma once

#include <map>
#include <set>

#include "cluster/placement/replica_costs.h"

namespace aerolith {

/// The leader's view of the nodes, as input to a PlacementPlan.
struct PlacementMembers {
    std::set<RaftNode> all;       ///< all members of the cluster
    std::set<RaftNode> take;      ///< nodes eligible for new replicas
    Timestamp oldest_snapshot{};  ///< the oldest snapshot still in use
    LabelsOfNodes labels{};
    /// Lagging nodes. Their copies may be incomplete, and the log entries that they lack may have been truncated.
    std::set<RaftNode> behind{};
    /// Approximate size of each range, by start key. Ranges that are not listed count as small.
    std::map<std::string, std::uint64_t> bytes{};
    /// The lagging nodes that are eligible and connected, and thus likely to catch up soon.
    std::set<RaftNode> catching_up{};
};

/// Computes the leader's changes to row placement. To move a range, the new holder is backfilled first, and the old
/// holder keeps its copy until no snapshot needs it.
class PlacementPlan {
  public:
    /// `shards` is the shard map. It determines where new ranges are cut, and which ranges are colocated.
    PlacementPlan(const PlacedRanges& ranges, PlacementMembers members,
                  std::vector<Shard> shards = {});
    PlacementPlan(const PlacementPlan&) = delete;

    /// Sets the replication factor of `span`, using only nodes that have `labels`. `replicas` 0 means all such nodes.
    /// Returns false if no such node is eligible; the plan must then be discarded.
    [[nodiscard]] bool place(const KeySpan& span, std::uint32_t replicas,
                             const NodeLabels& labels = {});
    /// Records that `node` has completed the backfill of `span` that started at log index `applies`.
    void filled(RaftNode node, const KeySpan& span, RaftIndex applies);
    /// Restarts the backfill of `span` on `node` that started at log index `applies`, because the snapshot it was
    /// copying is no longer available.
    void refill(RaftNode node, const KeySpan& span, RaftIndex applies);
    /// Records that `node` lost its copy of `span` at log index `at`, and starts a backfill.
    void lost(RaftNode node, const KeySpan& span, RaftIndex at);
    /// Marks all of the node's replicas for backfill, because it is about to erase its data. Returns false if it has
    /// the only copy of some rows; the plan must then be discarded.
    [[nodiscard]] bool write_off(RaftNode node);
    /// Moves the replicas that overlap `span` from one node to another, and returns the number of ranges affected.
    /// Colocated ranges move too. Skips ranges for which `to` is not eligible.
    std::size_t move(const KeySpan& span, RaftNode from, RaftNode to);
    /// Splits the range that contains `key`, so that its halves can be placed on different nodes.
    void cut(std::string_view key);
    /// Adds missing replicas and drops surplus ones. If nothing else has changed, starts a round of moves that improve
    /// the balance. A round moves at most one replica of each range, together with the colocated replicas.
    void settle();

    /// Returns the ranges that differ from those passed to the constructor.
    std::vector<PlacedRange> changes() const;

  private:
    using Cost = ReplicaCosts::Cost;
    using Ranges = std::vector<PlacedRange*>;
    struct Move {
        Ranges ranges;
        RaftNode from = 0, to = 0;
        Cost gain{};
    };

    /// Returns the eligible nodes that have the labels.
    const std::set<RaftNode>& takers(const NodeLabels& labels);
    bool stays(const PlacedRange& range, const RowHolder& holder) {
        return !holder.leaves && takers(range.labels).contains(holder.node);
    }
    std::size_t wanted(const PlacedRange& range);
    /// Appends `span` to `pieces`, cut at the shard boundaries.
    void append_by_shard(KeySpan span, std::vector<KeySpan>& pieces) const;
    bool cover(PlacedRange gap);
    /// Returns the node's backfills within `span` that started at log index `applies`.
    std::vector<RowHolder*> fills(RaftNode node, const KeySpan& span, RaftIndex applies);
    void settle(PlacedRange& range);
    bool add_one(PlacedRange& range);
    void drop_one(PlacedRange& range);
    bool is_settled(const PlacedRange& range);
    void even_out();
    /// Replaces `best` if moving some of the `colocated` ranges off `from` gains more.
    void find_move(const Ranges& colocated, RaftNode from, Move& best);
    void start_move(PlacedRange& range, RaftNode from, RaftNode to);
    /// Makes `node` a holder that stays. Starts a backfill unless the node already has the range.
    void add_holder(PlacedRange& range, RaftNode node);
    /// Returns the best node for an additional replica, or 0 if there is none. Set `has_all` for rows that all nodes
    /// have stored so far: it excludes lagging nodes, whose copy may be incomplete.
    RaftNode best_candidate(const PlacedRange& range, bool has_all = false);

    const PlacedRanges before_;
    PlacementMembers members_;
    const std::vector<Shard> shards_;
    PlacedRanges ranges_;
    ReplicaCosts costs_;
    std::map<NodeLabels, std::set<RaftNode>> takers_;
};

}  // namespace aerolith
