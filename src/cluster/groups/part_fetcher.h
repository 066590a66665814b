#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <set>

#include "cluster/groups/part_service.h"
#include "cluster/groups/part_transfer.h"
#include "cluster/state/snapshot_transfer.h"
#include "runtime/clock.h"

namespace aerolith {

/// Fetches transaction parts (commands/parts.h) that this node does not receive through a Raft log. It fetches a single
/// part if the node stores affected rows but keeps no log of the part's group. It fetches all pending parts of a group
/// (a catch-up) when the node's log of that group restarts from a snapshot. Thread-safe.
class PartFetcher : public std::enable_shared_from_this<PartFetcher> {
  public:
    /// `system` is the system group's replica.
    PartFetcher(RaftReplica& system, FindReplica find, MvccStore& store, FetchState fetch,
                Clock& clock)
        : system_(system),
          find_(std::move(find)),
          store_(store),
          fetch_(std::move(fetch)),
          clock_(clock) {}

    /// Requests a transaction part that the system group's log entry at index `entry` needs. Call repeatedly until the
    /// part is in the store.
    void want(const PartRef& part, RaftIndex entry);
    /// Requests all uncommitted transaction parts of `group` up to log index `last`, after which this node's log of the
    /// group restarts. Calls RaftReplica::on_parts_fetched() once they are in the store.
    void want_all(std::uint64_t group, RaftIndex last);
    bool is_catching_up(std::uint64_t group) const;
    /// Returns whether a log entry that references these transaction parts must wait for a running want_all() fetch.
    /// Otherwise that fetch could store a part again after the entry has erased it.
    bool holds_back(const std::vector<PartRef>& parts) const;
    /// Fetches the system group's committed entries after index `behind` from a node, and passes them to
    /// RaftReplica::take_missed().
    void ask_for_log(RaftNode from, RaftIndex behind);
    /// Sends the requests that are due. Call frequently.
    void run();
    /// Stops all further writes to the store.
    void stop();

  private:
    static constexpr std::int64_t kAgainNanos = 50'000'000;
    static constexpr std::int64_t kLongestHold = 500'000'000;
    /// Nanoseconds after which a transaction part that no other node can provide is considered lost.
    static constexpr std::int64_t kTimeout = 3'000'000'000;

    struct Wanted {
        PartRef part;
        RaftIndex entry = 0;
        bool is_asked = false;
        std::int64_t ask_at = 0;
        std::int64_t since = 0;
        std::set<RaftNode> without;  ///< nodes that responded without the transaction part
        bool was_ended = false;  ///< some node has already erased the transaction part
        std::size_t attempts = 0;
    };
    struct CatchUp {
        RaftIndex last = 0;
        RaftIndex next = 0;           ///< first index not fetched yet
        /// The system group's applied index when this fetch began to delay entries
        RaftIndex applied = 0;
        /// Log entries that reference the group's transaction parts are delayed until this time
        std::int64_t held_until = 0;
        std::int64_t ask_at = 0;
        std::size_t attempts = 0;
        bool is_asked = false;  ///< the last attempt is still unanswered
        bool is_whole = false;
        /// The fetch is complete once the system group has applied this log index
        RaftIndex finished_at = 0;
    };
    using Answered = std::function<void(const Result<PartsResponse>&, RaftNode from)>;

    /// Returns the other voters of the group, with the leader first.
    std::vector<RaftNode> sources(std::uint64_t group) const;
    void ask(RaftNode from, const PartsRequest& request, Answered then);
    void ask_for(const PartRef& part);
    void take(const PartRef& part, const Result<PartsResponse>& answer, RaftNode from);
    void go_on(std::uint64_t group);
    void take_page(std::uint64_t group, std::size_t attempt, const Result<PartsResponse>& answer);
    /// Returns the state of the want_all() fetch of `group` if it awaits the response to this attempt; otherwise
    /// nullptr.
    /// REQUIRES: mutex_ is held.
    CatchUp* awaiting(std::uint64_t group, std::size_t attempt);
    /// Writes the transaction parts to the store. Returns false if that fails, a snapshot is being installed, or the
    /// system group has already applied log index `entry`.
    bool store(std::uint64_t group, const std::vector<PartsResponse::Part>& parts,
               RaftIndex entry = UINT64_MAX);

    RaftReplica& system_;
    const FindReplica find_;
    MvccStore& store_;
    const FetchState fetch_;
    Clock& clock_;

    std::mutex storing_;    // lock before the replica's mutexes and mutex_
    bool stopped_ = false;  // under storing_
    mutable std::mutex mutex_;
    std::map<std::pair<std::uint64_t, RaftIndex>, Wanted> wanted_;  // under mutex_
    std::map<std::uint64_t, CatchUp> catching_up_;                  // by group; under mutex_
};

}  // namespace aerolith
