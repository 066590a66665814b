#pragma once

#include <functional>
#include <mutex>
#include <optional>
#include <set>

#include "runtime/jobs.h"
#include "storage/mvcc/version_scan.h"
#include "txn/leader/placement_change.h"
#include "txn/rows/committed_rows.h"
#include "txn/rows/node_row_status.h"

namespace aerolith {

/// The node's components and callbacks that RowReplicator uses.
struct RowReplicatorHost {
    const RowSources& sources;
    MvccStore& store;
    NodeRowStatusTable& board;
    Clock& clock;
    /// Returns a lock that keeps log entries from being applied. The returned lock is not held if a Raft snapshot from
    /// another node is being installed.
    std::function<std::unique_lock<std::mutex>()> hold;
    /// Returns, for each Raft group, the index up to which its log is flushed to the store.
    std::function<Result<std::map<std::uint64_t, RaftIndex>>()> durable;
    /// Returns the applied index of the system group.
    std::function<RaftIndex()> applied;
    /// Returns whether this node is a voter in the Raft group.
    std::function<bool(std::uint64_t group)> votes;
    std::function<Timestamp()> oldest_snapshot;
    std::function<std::vector<RaftNode>()> members;
    /// Returns the nodes that, since the last call, have asked to discard their rows in order to install a Raft
    /// snapshot. They must stop counting as replicas of those rows.
    std::function<std::set<RaftNode>()> to_write_off;
    /// Sends the leader a change of which nodes store which rows, and waits until it is applied.
    std::function<Status(const PlacementChange&, CancelToken&)> order;
};

/// Backfills, page by page, the rows for which this node has been made a replica, and broadcasts this node's status
/// (NodeRowStatus). Driven by a background service that may block.
class RowReplicator {
  public:
    /// The time between calls of step() that return false.
    static constexpr std::chrono::milliseconds kInterval{100};

    explicit RowReplicator(RowReplicatorHost host) : host_(std::move(host)) {}

    /// Does one unit of work. Returns whether more work is ready immediately.
    bool step();
    /// Cancels the waits of current and future step() calls. Thread-safe.
    void stop() { stopping_.cancel(CancelReason::kShutdown); }

  private:
    static constexpr std::int64_t kReportInterval = 200'000'000;
    static constexpr std::int64_t kWriteEvery = 5'000'000'000;

    struct Fill {
        PlacedRange range;
        RowHolder own;
        KeySpan rest;
        Job job;
        std::int64_t busy_since = 0;  // monotonic nanoseconds; 0 after a pause
    };

    void tell();
    Status add_written(NodeRowStatus& news);
    /// Returns the flushed index of the Raft group's log to report to other nodes: `durable`, or kNeedsNone if this
    /// node no longer needs that log. `durable_system` is the flushed index of the system group.
    RaftIndex written(std::uint64_t group, RaftIndex durable, RaftIndex durable_system);
    /// Flushes the store if other nodes are waiting for that before they remove this node from a Raft group and drop
    /// the group's log.
    void write_down();
    void order_write_offs();
    bool recover_lost();
    bool begin_fill();
    bool go_on();
    bool should_pause();
    /// Sets the total of the job from the sizes of the copied and the remaining keys.
    void estimate_total();
    Status take_page();
    Status finish();
    bool is_current() const;
    PlacementChange order_of(PlacementChange::Kind kind) const;

    RowReplicatorHost host_;
    CancelToken stopping_;
    std::int64_t reported_at_ = 0;
    /// For each Raft group, the index in the system group's log after which this node no longer needs the group's log.
    std::map<std::uint64_t, RaftIndex> unneeded_;
    bool has_to_write_ = false;
    std::int64_t wrote_at_ = 0;
    std::optional<Fill> fill_;
};

}  // namespace aerolith
