#include "cluster/placement/system_voters.h"

#include <algorithm>

#include "cluster/raft/raft_configuration.h"

namespace aerolith {

namespace {

bool can_vote_now(const VoterCandidate& node) {
    return node.is_connected && node.is_caught_up;
}

/// Returns how many of the `chosen` nodes are in the region of `node`, and how many are in its zone.
std::pair<int, int> voters_near(const VoterCandidate& node, const std::set<RaftNode>& chosen,
                                const VoterCandidates& nodes) {
    int in_region = 0, in_zone = 0;
    for (const RaftNode other : chosen) {
        const NodeLabels& labels = nodes.at(other).labels;
        if (label_of(labels, kRegionLabel) != label_of(node.labels, kRegionLabel)) continue;
        ++in_region;
        in_zone += label_of(labels, kZoneLabel) == label_of(node.labels, kZoneLabel);
    }
    return {in_region, in_zone};
}

std::set<RaftNode> choose_system_voters(const RaftConfiguration& present, RaftNode self,
                                        const VoterCandidates& nodes, std::size_t limit) {
    std::set<RaftNode> chosen{self}, others;
    for (const auto& [id, role] : present) {
        if (id == self || role == RaftRole::kSpare || !nodes.contains(id)) continue;
        if (nodes.at(id).is_leaving) continue;
        if (role == RaftRole::kVoter || can_vote_now(nodes.at(id))) others.insert(id);
    }
    const auto rank = [&](RaftNode id) {
        const VoterCandidate& node = nodes.at(id);
        return std::tuple(node.is_down, !node.may_lead, voters_near(node, chosen, nodes),
                          !is_voter(present, id), !node.is_connected, id);
    };
    while (chosen.size() < limit && !others.empty())
        chosen.insert(others.extract(std::ranges::min_element(others, {}, rank)));
    return chosen;
}

/// Returns a voter beyond the limit that can be demoted without risking the quorum, or 0.
RaftNode surplus_voter(const RaftConfiguration& present, const VoterCandidates& nodes,
                       const std::set<RaftNode>& chosen, std::size_t limit) {
    std::size_t voters = 0, working = 0;
    RaftNode surplus = 0;
    for (const auto& [id, node] : nodes) {
        if (!is_voter(present, id)) continue;
        ++voters;
        working += can_vote_now(node);
        if (!chosen.contains(id) && (surplus == 0 || !can_vote_now(node))) surplus = id;
    }
    if (voters <= limit || surplus == 0) return 0;
    working -= can_vote_now(nodes.at(surplus));
    return working >= quorum_of(ReplicationMode::kCrash, count_voters(present) - 1) ? surplus : 0;
}

}  // namespace

bool uses_standbys(ReplicationMode mode, std::size_t nodes, const RaftConfiguration& present) {
    return mode != ReplicationMode::kByzantine &&
           (nodes > kMaxSystemVoters ||
            std::ranges::count(present, RaftRole::kStandby, &RaftMember::role) > 0);
}

RaftConfiguration with_standbys_as_voters(RaftConfiguration configuration) {
    for (RaftMember& member : configuration) {
        if (member.role == RaftRole::kStandby) member.role = RaftRole::kVoter;
    }
    return configuration;
}

std::optional<MemberChange> next_voter_change(const RaftConfiguration& present, RaftNode self,
                                              const VoterCandidates& nodes, std::size_t limit,
                                              const std::function<bool(RaftNode)>& may_go) {
    using Kind = MemberChange::Kind;
    for (const auto& [id, node] : nodes) {
        if (!find_member(present, id)) return MemberChange{Kind::kAdd, id};
    }
    const std::set<RaftNode> chosen = choose_system_voters(present, self, nodes, limit);
    if (const RaftNode surplus = surplus_voter(present, nodes, chosen, limit))
        return MemberChange{Kind::kDemote, surplus};
    for (const RaftNode id : chosen) {
        if (!is_voter(present, id)) return MemberChange{Kind::kPromote, id};
    }
    // A new node joins by promotion, which waits for it to catch up. So every standby has had the whole state.
    for (const auto& [id, node] : nodes) {
        if (find_member(present, id)->role == RaftRole::kSpare && node.is_connected &&
            !node.is_leaving)
            return MemberChange{Kind::kPromote, id};
    }
    // The core refuses this step while it would leave too few voters, so it must not precede a new node's.
    if (const RaftNode leaving = surplus_voter(present, nodes, chosen, 0))
        return MemberChange{Kind::kDemote, leaving};
    for (const RaftMember& member : present) {
        if (!nodes.contains(member.id) && may_go(member.id))
            return MemberChange{Kind::kRemove, member.id};
    }
    return std::nullopt;
}

}  // namespace aerolith
