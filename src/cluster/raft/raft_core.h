#pragma once

#include <optional>

#include "cluster/raft/raft_guards.h"
#include "common/error.h"
#include "runtime/clock.h"
#include "runtime/random.h"

namespace aerolith {

struct RaftOptions {
    std::uint64_t group = 0;
    RaftNode self = 0;
    RaftMillis election_timeout = 1000;  ///< randomized up to twice this value
    RaftMillis heartbeat = 100;
    /// Time after which an unacknowledged snapshot is resent
    RaftMillis snapshot_timeout = 30'000;
    /// Limit on entries in flight to a follower or to the local disk. Beyond it, proposals return kBusy.
    unsigned max_inflight_entries = 4096;
    /// If true, a candidate whose election has failed needs another pre-vote before it raises its term again.
    bool repeats_pre_vote = false;
};

/// The persistent state of one group at startup. A new member starts with the default values.
struct RaftPersisted {
    RaftHardState hard_state;
    RaftSnapshot snapshot;  ///< index 0 if there is none
    RaftIndex first_index = 1;
    RaftTerm term_before = 0;  ///< term of the entry before first_index; 0 if unknown
    std::vector<RaftEntry> entries;
    RaftIndex applied = 0;  ///< entries up to here are not delivered again
};

/// Returns the bootstrap state for each initial member of a new group.
RaftPersisted first_state(const RaftConfiguration& members);

enum class RaftState : std::uint8_t { kFollower, kCandidate, kLeader };

struct RaftStatus {
    RaftState state = RaftState::kFollower;
    RaftTerm term = 0;
    RaftNode leader = 0;  ///< 0 if unknown
    RaftIndex commit = 0;
    RaftIndex first_index = 1;  ///< the first index of the in-memory log
    RaftIndex last_index = 0;
    RaftConfiguration configuration;  ///< the latest configuration in the log, committed or not
    /// The term of the entry with `configuration` while it is not known to be committed; otherwise 0.
    RaftTerm uncommitted_configuration = 0;
    RaftTerm last_term = 0;  ///< of the entry at `last_index`
    /// The member that this leader will make a voter as soon as it has caught up, or 0.
    RaftNode promoting = 0;
};

enum class RaftOutcome : std::uint8_t {
    kOk,
    kNotLeader,  ///< retry at RaftStatus::leader
    kBusy,       ///< too many entries are in flight; retry shortly
    kNotNow,     ///< a configuration change is in progress or not yet safe; retry
    kRefused,    ///< the request is invalid or would leave too few voters
    kStopped     ///< this replica has had a fatal error
};

struct RaftAppend {
    RaftIndex first = 0;
    std::vector<RaftEntry> entries;
};

struct RaftCommitted {
    RaftIndex index = 0;
    RaftEntry entry;
};

/// The actions that the host must take after an event, like etcd's Ready. Writes must be made in the order of the
/// updates, and within one update in the order of its fields.
struct [[nodiscard]] RaftUpdate {
    RaftOutcome outcome = RaftOutcome::kOk;  ///< the outcome of the request that caused this update
    RaftIndex proposed = 0;                  ///< index of the first proposed entry
    /// Must be durable before any message of this or a later update is sent.
    std::optional<RaftHardState> hard_state;
    /// A snapshot that replaces the log and the state machine. Call snapshot_persisted() once it is durable.
    std::optional<RaftSnapshot> install;
    /// Each append replaces the log from its first index on. Call entries_persisted() once it is durable.
    std::vector<RaftAppend> appends;
    std::vector<RaftMessage> messages;
    /// Entries to apply, in order and without gaps.
    std::vector<RaftCommitted> committed;
    /// The monotonic time at which to call tick(), unless another event occurs first.
    RaftMillis timer = 0;
    /// If set, the replica must stop and ignore the rest of the update: its disk contradicts committed entries, or
    /// memory or the disk has failed.
    std::optional<Error> fatal;
};

/// The Raft algorithm for one replica, as a pure state machine: each event returns what to write, send and apply. It
/// does no I/O, starts no threads, never blocks, and reads time only from its Clock. Not thread-safe.
class RaftCore {
  public:
    virtual ~RaftCore() = default;

    /// Must be called exactly once, before any other method.
    virtual RaftUpdate start(RaftPersisted persisted) = 0;
    virtual RaftUpdate receive(RaftMessage message) = 0;
    virtual RaftUpdate tick() = 0;
    /// Makes the replica a follower in `term`, without a leader or a vote. REQUIRES: `term` is above the current one,
    /// and the replica has a configuration.
    virtual RaftUpdate raise_term(RaftTerm term) = 0;
    /// Reports that a RaftAppend is durable. `index` and `term` are those of its last entry.
    virtual RaftUpdate entries_persisted(RaftIndex index, RaftTerm term) = 0;
    /// Reports that RaftUpdate::install is durable and loaded into the state machine.
    virtual RaftUpdate snapshot_persisted() = 0;
    /// Reports that a local snapshot is durable. The log is truncated to `trailing` entries before its index.
    virtual RaftUpdate snapshot_taken(RaftSnapshot snapshot, RaftIndex trailing) = 0;

    /// Delivers the entries up to `index`, which the host knows to be committed without a leader's word. The commit index
    /// does not change.
    virtual RaftUpdate deliver_through(RaftIndex index) = 0;

    /// Sends the commit index to up-to-date followers that may not know it yet. Otherwise they learn it with the next
    /// entries or heartbeat. Call after processing a batch of updates.
    virtual RaftUpdate announce_commit() = 0;

    /// Returns the highest index that `member` has acknowledged, or 0 if this replica is not the leader.
    virtual RaftIndex match_index(RaftNode member) const = 0;
    /// Reports to a leader that a majority is known to be alive, so that it does not step down for lack of responses
    /// within the next election timeout.
    virtual void extend_leadership() = 0;

    /// Proposes commands. kOk does not mean committed: a command is committed when an entry with its index and term is
    /// delivered, and lost when one with that index and another term is.
    virtual RaftUpdate propose(std::vector<RaftBytes> commands) = 0;
    /// Adds a node to the Raft group, initially as a spare, which has no vote and receives no log.
    virtual RaftUpdate add_member(RaftNode id) = 0;
    /// Changes a member's role. A future voter first catches up, which blocks other changes. A member that is to stop
    /// receiving the log (kSpare) must first learn that it has lost its vote; until then this returns kNotNow and must
    /// be retried.
    virtual RaftUpdate change_role(RaftNode id, RaftRole role) = 0;
    virtual RaftUpdate remove_member(RaftNode id) = 0;
    /// Starts a leadership transfer to `to`, or to the most up-to-date voter if `to` is 0.
    virtual RaftUpdate transfer_leadership(RaftNode to) = 0;

    virtual RaftStatus status() const = 0;
    virtual bool leads() const = 0;
    /// Returns the entry at `index`, or nullptr if it is not in memory.
    virtual const RaftEntry* entry(RaftIndex index) const = 0;
};

std::unique_ptr<RaftCore> make_libraft_core(RaftOptions options, Clock& clock, Random& random,
                                            RaftGuards guards = {});

}  // namespace aerolith
