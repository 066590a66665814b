#pragma once

#include <functional>
#include <map>
#include <optional>

#include "cluster/commands/digest_plan.h"
#include "cluster/raft/raft_configuration.h"
#include "cluster/signing/replication_mode.h"

namespace aerolith {

/// Defines which nodes' digests count, and how many must match to be accepted as correct.
struct DigestQuorum {
    ReplicationMode mode = ReplicationMode::kUnsigned;
    /// The Raft configuration; empty for a standalone node, whose digests always count
    RaftConfiguration members;

    bool has_vote(RaftNode node) const { return members.empty() || is_voter(members, node); }
    std::size_t quorum() const {
        return members.empty() ? 1 : quorum_of(mode, count_voters(members));
    }
    /// Returns how many digests must match for rows that only some nodes store: at least two, and more than the number
    /// of nodes that can be Byzantine.
    std::size_t witnesses() const {
        return std::max<std::size_t>(2, max_faulty_voters(mode, count_voters(members)) + 1);
    }
};

/// The digests that the nodes have reported for one TakeDigests entry.
struct DigestRound {
    RaftIndex index = 0;
    DigestPlan plan;
    std::map<RaftNode, NodeDigests> answers;

    /// Returns the digest that a quorum reports for the shard at this position of the plan, or `nullopt`.
    std::optional<Digest> agreed_shard(const DigestQuorum& jury, std::size_t shard) const;
    /// Returns the digest that enough nodes report for the key range `plan[bucket]`, or `nullopt`.
    std::optional<Digest> agreed_bucket(const DigestQuorum& jury, std::size_t bucket) const;
    /// Returns whether a quorum agrees on every shard. Ignores rows that only some nodes store.
    bool is_agreed(const DigestQuorum& jury) const;
    /// Returns the positions in `plan` of the key ranges for which the node's digest differs from the agreed one.
    std::vector<std::size_t> differing_buckets(const DigestQuorum& jury, RaftNode node) const;
    /// Returns whether any two nodes report different digests for a key range that both store.
    bool has_differences() const;
};

/// Reads the digest rounds from the store, oldest first. Omits a node's digests if they do not match the round's plan.
Result<std::vector<DigestRound>> stored_rounds(MvccStore& store);
/// Returns the newest digest round in which a quorum of nodes reported the same digests, or nullptr.
const DigestRound* last_agreed(const std::vector<DigestRound>& rounds, const DigestQuorum& jury);
/// Returns the log indexes of the digest rounds that can be erased when a new round starts.
std::vector<RaftIndex> obsolete_rounds(const std::vector<DigestRound>& rounds,
                                       const DigestQuorum& jury);

}  // namespace aerolith
