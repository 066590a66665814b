#pragma once

#include "cluster/membership/node_labels.h"
#include "cluster/placement/member_change.h"
#include "cluster/signing/replication_mode.h"

namespace aerolith {

/// The number of voters that the system group keeps outside byzantine mode. The other nodes are standbys.
inline constexpr std::size_t kMaxSystemVoters = 5;

/// The leader's view of one member of the cluster.
struct VoterCandidate {
    NodeLabels labels;
    bool is_connected = true;
    bool is_caught_up = true;
    bool is_down = false;     ///< disconnected for long enough to be replaced
    bool may_lead = true;     ///< not draining, quarantined or proven faulty
    bool is_leaving = false;  ///< being decommissioned
};
using VoterCandidates = std::map<RaftNode, VoterCandidate>;

/// Returns whether the system group of a cluster with `nodes` members has or needs standbys. If so,
/// next_voter_change() determines its configuration; otherwise next_change() does.
bool uses_standbys(ReplicationMode mode, std::size_t nodes, const RaftConfiguration& present);

/// Returns the system group's configuration with its standbys as voters, for purposes in which all nodes that have
/// finished joining count equally.
RaftConfiguration with_standbys_as_voters(RaftConfiguration configuration);

/// Returns the next step towards a system group with `limit` voters, or `nullopt` if none is needed or safe now.
/// The leader `self` keeps its vote. The other voters are chosen by health, then to cover regions and zones evenly,
/// then to change as little as possible. A replacement is promoted before its predecessor is demoted or removed.
/// A leaving node becomes a standby even without a replacement. `may_go` returns whether a node that has left the
/// cluster may be removed from the group.
/// REQUIRES: `nodes` contains `self`.
std::optional<MemberChange> next_voter_change(const RaftConfiguration& present, RaftNode self,
                                              const VoterCandidates& nodes, std::size_t limit,
                                              const std::function<bool(RaftNode)>& may_go);

}  // namespace aerolith
