#include "cluster/placement/group_plan.h"

#include <algorithm>
#include <numeric>

namespace aerolith {

namespace {

class GroupPlanner {
  public:
    GroupPlanner(GroupDirectory& directory, const PlacementMembers& nodes, ReplicationMode mode)
        : directory_(directory),
          groups_(directory.groups),
          nodes_(nodes),
          is_byzantine_(mode == ReplicationMode::kByzantine) {}

    void drain_surplus(const std::set<ReplicaPolicy>& policies) {
        for (GroupSpec& group : groups_)
            if (group.state == State::kActive && !policies.contains(group.policy))
                group.state = State::kDraining;
        for (const ReplicaPolicy& policy : policies) {
            while (surplus(policy) > 0) {
                const std::uint64_t last =
                    std::ranges::max(directory_.live_pool(policy), {}, [&](std::uint64_t id) {
                        return std::pair(
                            id != kFirstCommitGroup && !has_eligible_members(*directory_.find(id)),
                            id);
                    });
                if (directory_.live_pool(policy).size() == 1 || directory_.is_down(last)) break;
                groups_[last - kFirstCommitGroup].state = State::kDraining;
                unpin(policy);
            }
        }
    }

    void grow_pool(const ReplicaPolicy& policy) {
        if (eligible(policy).empty()) return;
        while (surplus(policy) < 0 || needs_live_group(policy)) {
            GroupSpec* group = find_free_group(policy);
            if (!group) return;
            group->policy = policy;
            group->state = State::kActive;
            group->is_vacant = false;
            unpin(policy);
        }
    }

    void choose_members() {
        for (GroupSpec& group : groups_) {
            if (group.is_down || group.has_ended()) continue;
            resize(group);
            if (is_byzantine_) add_required_members(group);
        }
        // Newer groups tend to have fewer rows to copy.
        for (auto group = groups_.rbegin(); group != groups_.rend(); ++group) {
            if (group->is_down || group->has_ended()) continue;
            if (group->state == State::kActive) improve(*group);
            choose_witness(*group);
        }
    }

  private:
    using State = GroupSpec::State;
    /// For each node, the number of its other active groups with the policy of some group, and with any.
    using Memberships = std::map<RaftNode, std::pair<std::size_t, std::size_t>>;

    Memberships memberships_besides(const GroupSpec& group) const {
        Memberships counts;
        if (group.is_pinned) return counts;
        for (const GroupSpec& other : groups_) {
            if (&other == &group || other.state != State::kActive) continue;
            for (const RaftNode node : other.members) {
                counts[node].first += other.policy == group.policy;
                ++counts[node].second;
            }
        }
        return counts;
    }

    bool has_eligible_members(const GroupSpec& group) const {
        return std::ranges::includes(eligible(group.policy), group.members);
    }
    std::size_t count_live(const std::set<RaftNode>& nodes) const {
        return static_cast<std::size_t>(
            std::ranges::count_if(nodes, [&](RaftNode node) { return !is_down(node); }));
    }
    void unpin(const ReplicaPolicy& policy) {
        for (GroupSpec& group : groups_)
            if (group.policy == policy) group.is_pinned = false;
    }

    /// Returns how many more groups the policy has than it needs.
    std::ptrdiff_t surplus(const ReplicaPolicy& policy) const {
        const auto counts = [&](std::uint64_t id) {
            return !directory_.is_down(id) || has_eligible_members(*directory_.find(id));
        };
        return std::ranges::count_if(directory_.pool(policy), counts) -
               static_cast<std::ptrdiff_t>(pool_size(policy));
    }

    /// Returns whether all groups of the policy are down, although the running nodes could store a new table.
    bool needs_live_group(const ReplicaPolicy& policy) const {
        return policy != ReplicaPolicy() && !policy.is_reference() &&
               count_live(eligible(policy)) >= copies(policy) &&
               std::ranges::all_of(directory_.pool(policy),
                                   [&](std::uint64_t id) { return directory_.is_down(id); });
    }

    // A former group can still have rows in its log or store, so it gives up its labels only as a last resort.
    GroupSpec* find_free_group(const ReplicaPolicy& policy) {
        GroupSpec *suitable = nullptr, *last_resort = nullptr;
        for (GroupSpec& group : groups_) {
            if (group.is_down || group.has_ended() || group.state == State::kActive) continue;
            // The replicas could not verify that the group has no rows of its former policy.
            if (is_byzantine_ && group.policy != policy) continue;
            // A gateway with an outdated directory must still know whether its writes end leases.
            if (group.policy.is_reference() != policy.is_reference()) continue;
            if (group.has_journal() != GroupSpec{policy}.has_journal()) continue;
            if (group.state == State::kDraining && group.policy == policy) return &group;
            if (group.state != State::kIdle && !group.is_vacant) continue;
            last_resort = &group;
            // A voter that is down could not be taken off the log.
            if (!suitable && count_live(group.voters) == group.voters.size() &&
                (group.policy.labels.empty() || group.policy.labels == policy.labels))
                suitable = &group;
        }
        if (suitable) return suitable;
        constexpr std::size_t kReservedForFirstGroups = 16;
        std::size_t limit = kMaxCommitGroups;
        if (policy != ReplicaPolicy())
            limit = kGroupsForTableOptions + 4 * nodes_.all.size() -
                    (directory_.pool(policy).empty() ? 0 : kReservedForFirstGroups);
        const auto ended = std::ranges::count_if(groups_, &GroupSpec::has_ended);
        return groups_.size() < limit + static_cast<std::size_t>(ended) ? &groups_.emplace_back()
                                                                        : last_resort;
    }

    void choose_witness(GroupSpec& group) const {
        const RaftNode before = std::exchange(group.witness, 0);
        std::set<RaftNode> others = nodes_.all;
        for (const RaftNode member : group.members) others.erase(member);
        if (group.members.size() != 2 || others.empty()) return;
        const std::set<RaftNode> allowed = matching(group.policy);
        Memberships memberships = memberships_besides(group);
        group.witness = std::ranges::min(others, {}, [&](RaftNode node) {
            return std::tuple(!nodes_.take.contains(node), !allowed.contains(node), node != before,
                              is_down(node), cost(group, node, memberships));
        });
    }

    // In byzantine mode, a smaller group can tolerate fewer faults than the whole cluster, so the operator must request it.
    bool uses_all_nodes(const ReplicaPolicy& policy) const {
        if (policy.is_reference()) return true;
        return policy == ReplicaPolicy() && (nodes_.all.size() < 2 * kDefaultCopies ||
                                             (is_byzantine_ && directory_.min_groups <= 1));
    }
    std::set<RaftNode> matching(const ReplicaPolicy& policy) const {
        return nodes_for_policy(policy, nodes_.all, nodes_.labels);
    }
    std::set<RaftNode> eligible(const ReplicaPolicy& policy) const {
        std::set<RaftNode> nodes = matching(policy);
        std::erase_if(nodes, [&](RaftNode node) { return !nodes_.take.contains(node); });
        return nodes;
    }
    bool is_down(RaftNode node) const {
        return nodes_.behind.contains(node) && !nodes_.catching_up.contains(node);
    }

    std::size_t copies(const ReplicaPolicy& policy) const {
        if (policy.replicas > 0 && !policy.is_reference()) return policy.replicas;
        if (policy.labels.empty() && !uses_all_nodes(policy)) return default_copies_;
        return std::max<std::size_t>(matching(policy).size(), 1);
    }

    std::size_t pool_size(const ReplicaPolicy& policy) const {
        const std::size_t each = copies(policy);
        if (policy == ReplicaPolicy()) {
            const std::size_t sharing =
                directory_.has_group_per_node && !uses_all_nodes(policy) ? 1 : each;
            return std::max<std::size_t>((nodes_.all.size() + sharing - 1) / sharing,
                                         directory_.min_groups);
        }
        const std::size_t nodes = eligible(policy).size();
        if (nodes <= each) return 1;
        // With this many, all nodes are in the same number of groups, which matters most in a small cluster.
        constexpr std::size_t kMaxEvenPool = 8;
        const std::size_t even = nodes / std::gcd(nodes, each);
        return even <= kMaxEvenPool ? even : (nodes + each - 1) / each;
    }

    std::string_view label(RaftNode node, std::string_view name) const {
        const auto found = nodes_.labels.find(node);
        return found == nodes_.labels.end() ? std::string_view() : label_of(found->second, name);
    }

    /// Counts the other members in the node's region and zone, and its other groups of this policy and of any.
    std::array<std::size_t, 4> cost(const GroupSpec& group, RaftNode node,
                                    Memberships& others) const {
        std::size_t in_region = 0, in_zone = 0;
        for (const RaftNode other : group.members) {
            if (other == node || label(other, kRegionLabel) != label(node, kRegionLabel)) continue;
            ++in_region;
            in_zone += label(other, kZoneLabel) == label(node, kZoneLabel);
        }
        return {in_region, in_zone, others[node].first, others[node].second};
    }

    void resize(GroupSpec& group) const {
        ReplicaPolicy policy = group.policy;
        // Recovery needs idle groups too, and they must not keep a node from leaving.
        if (group.state == State::kIdle) {
            policy.replicas = static_cast<std::uint32_t>(default_copies_);
            if (policy.labels.empty() || eligible(policy).size() < default_copies_) policy = {};
        }
        // Copying a group to more nodes is wasted while its rows are leaving it.
        if (group.state == State::kDraining && policy == ReplicaPolicy() && !group.members.empty())
            policy.replicas = static_cast<std::uint32_t>(default_copies_);
        if (uses_all_nodes(policy)) return group.members.clear();
        std::set<RaftNode> candidates = eligible(policy);
        const auto is_removed = [&](RaftNode node) { return !nodes_.all.contains(node); };
        if (!candidates.empty() || !std::ranges::all_of(group.members, is_removed))
            std::erase_if(group.members, is_removed);
        if (candidates.empty()) return;  // the rows stay where they are
        const std::set<RaftNode> allowed = matching(policy);
        if (group.members.empty() && policy == ReplicaPolicy()) group.members = allowed;
        // A node that drains, is missing or has lost a label stays until another can replace it.
        candidates.insert(group.members.begin(), group.members.end());
        std::set<RaftNode> before = std::exchange(group.members, {});
        // A member that has failed before it got its copy has no advantage over the other nodes.
        std::erase_if(before, [&](RaftNode node) {
            return is_down(node) && !group.voters.empty() && !group.voters.contains(node);
        });
        Memberships memberships = memberships_besides(group);
        const auto rank = [&](RaftNode node) {
            return std::tuple(!allowed.contains(node), !nodes_.take.contains(node),
                              !before.contains(node), is_down(node),
                              cost(group, node, memberships));
        };
        while (group.members.size() < copies(policy) && !candidates.empty())
            group.members.insert(candidates.extract(std::ranges::min(candidates, {}, rank)));
    }

    /// The replicas ignore a plan with fewer members; see keeps_fault_tolerance().
    void add_required_members(GroupSpec& group) const {
        const std::size_t faults = required_faults(group.policy, nodes_.all, nodes_.labels);
        if (group.members.empty() || faults == 0) return;
        std::erase_if(group.members, [&](RaftNode node) { return !nodes_.all.contains(node); });
        std::set<RaftNode> others = matching(group.policy);
        const auto rank = [&](RaftNode node) {
            return std::tuple(!group.voters.contains(node), is_down(node),
                              !nodes_.take.contains(node));
        };
        while (group.members.size() <= 3 * faults)
            group.members.insert(others.extract(std::ranges::min(others, {}, rank)).value());
    }

    // Each replacement lowers the sum of all costs, so repeated plans converge.
    void improve(GroupSpec& group) const {
        const std::set<RaftNode> candidates = eligible(group.policy), before = group.members;
        Memberships memberships = memberships_besides(group);
        for (RaftNode best : before) {
            group.members.erase(best);
            for (const RaftNode node : candidates)
                if (!group.members.contains(node) && !is_down(node) &&
                    cost(group, node, memberships) < cost(group, best, memberships))
                    best = node;
            group.members.insert(best);
        }
    }

    const GroupDirectory& directory_;
    std::vector<GroupSpec>& groups_;
    const PlacementMembers& nodes_;
    const bool is_byzantine_;
    const std::size_t default_copies_ = is_byzantine_ ? kByzantineCopies : kDefaultCopies;
};

}  // namespace

std::set<RaftNode> nodes_for_policy(const ReplicaPolicy& policy, std::set<RaftNode> among,
                                    const LabelsOfNodes& labels) {
    if (policy.labels.empty()) return among;
    const Result<NodeLabels> wanted = parse_labels(policy.labels);
    std::erase_if(among, [&](RaftNode node) {
        const auto found = labels.find(node);
        return !wanted.ok() ||
               !has_labels(found == labels.end() ? NodeLabels() : found->second, *wanted);
    });
    return among;
}

std::size_t required_faults(const ReplicaPolicy& policy, const std::set<RaftNode>& nodes,
                            const LabelsOfNodes& labels) {
    std::size_t copies = nodes_for_policy(policy, nodes, labels).size();
    if (policy.replicas > 0) copies = std::min<std::size_t>(copies, policy.replicas);
    if (policy == ReplicaPolicy()) copies = std::min(copies, kByzantineCopies);
    return max_faulty_voters(ReplicationMode::kByzantine, copies);
}

bool may_add_byzantine_group(const GroupDirectory& directory, const ReplicaPolicy& policy,
                             const std::set<RaftNode>& nodes, const LabelsOfNodes& labels) {
    return nodes.size() < kByzantineCopies || required_faults(policy, nodes, labels) > 0 ||
           std::ranges::any_of(directory.groups, [&](const GroupSpec& group) {
               return group.policy == policy && !group.has_ended();
           });
}

GroupDirectory plan_groups(GroupDirectory directory, std::set<ReplicaPolicy> policies,
                           const PlacementMembers& nodes, ReplicationMode mode) {
    policies.emplace();
    PlacementMembers staying = nodes;
    for (const RaftNode node : nodes.leaving) staying.all.erase(node);
    GroupPlanner planner(directory, staying, mode);
    planner.drain_surplus(policies);
    for (const ReplicaPolicy& policy : policies)
        if (mode != ReplicationMode::kByzantine ||
            may_add_byzantine_group(directory, policy, staying.all, staying.labels))
            planner.grow_pool(policy);
    planner.choose_members();
    return directory;
}

}  // namespace aerolith
