// The checks before a repair, and the choice of the surviving replicas.
#include <fmt/ranges.h>

#include "cluster/shards/shard_assignment.h"
#include "txn/gateway/commit_groups.h"
#include "txn/placement/group_health.h"
#include "txn/placement/group_repair.h"

namespace aerolith {
namespace {

class RepairPlanner {
  public:
    RepairPlanner(CommitGroups& groups, GroupPlacement placement, const std::set<RaftNode>& lost)
        : groups_(groups), host_(groups.host()), placement_(std::move(placement)), lost_(lost) {}

    Result<SetGroupRepairs> plan(CancelToken& cancel) {
        TRY(classify_nodes());
        if (entry_.removed.empty()) return entry_;
        TRY(observe_stable_groups(cancel));
        const GroupDirectory& directory = placement_.directory;
        for (GroupId group = kFirstCommitGroup; directory.find(group); ++group) {
            if (directory.has_ended(group)) continue;
            TRY(check_outdated_member(group));
            if (directory.is_down(group)) TRY(plan_group(group));
        }
        if (std::ranges::any_of(entry_.repairs,
                                [](const GroupRepair& each) { return each.survivor != 0; }))
            return entry_;
        return refusal("No commit group that has a surviving replica has lost its quorum.")
            .hint("Remove the nodes with `aerolith cluster decommission`, which loses no rows.");
    }

  private:
    Error refusal(std::string reason) const {
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot repair the commit groups without node{} {}",
                     lost_.size() == 1 ? "" : "s", fmt::join(lost_, ", "))
            .detail(std::move(reason));
    }

    bool is_connected(RaftNode node) const {
        return node == host_.system.self() || host_.network.connected(node);
    }

    Status classify_nodes() {
        std::set<RaftNode> repaired;
        for (const GroupRepair& repair : TRY(read_group_repairs(host_.store)))
            repaired.insert(repair.lost.begin(), repair.lost.end());
        for (const RaftNode node : host_.members()) {
            std::string address;
            if (!TRY(host_.store.get_state(state_names::member(node), address)) || !address.empty())
                members_.insert(node);
        }
        for (const RaftNode node : lost_) {
            if (repaired.contains(node)) continue;
            if (!members_.contains(node))
                return error(SqlState::kInvalidParameterValue, "node {} is not in the cluster",
                             node);
            if (is_connected(node))
                return refusal(fmt::format("Node {} is running.", node))
                    .hint(
                        "Name only nodes that are permanently lost; `aerolith cluster status` "
                        "shows which are connected.");
            entry_.removed.insert(node);
        }
        return {};
    }

    // A leader with half of the voters could regain its quorum by removing a lost one, and then compete with the survivor.
    Status observe_stable_groups(CancelToken& cancel) {
        for (const Deadline deadline = host_.system.next_leader_deadline();; host_.system.pause()) {
            replicas_.clear();
            TRY(list_replicas(cancel));
            observe_groups(placement_.directory, host_, members_);
            const auto led = std::ranges::find_if(replicas_, [&](const auto& each) {
                return placement_.directory.is_down(each.first) &&
                       std::ranges::any_of(each.second, [](const ListReplicas::Line& line) {
                           return line.leads && !line.can_elect;
                       });
            });
            if (led == replicas_.end()) return {};
            TRY(cancel.check());
            if (deadline.passed())
                return refusal(fmt::format("Commit group {} still has a leader.", led->first))
                    .hint("Check `aerolith cluster status`, and repeat the command.");
        }
    }

    // A node that returned later could have committed entries that contradict the repaired log.
    Status list_replicas(CancelToken& cancel) {
        std::vector<RaftNode> nodes;
        std::ranges::set_difference(members_, lost_, std::back_inserter(nodes));
        const std::string request = encode_fields(ListReplicas::kKind, kSystemGroup);
        std::vector<PeerNetwork::Request> requests;
        for (const RaftNode node : nodes) requests.push_back({node, request});
        auto replies = groups_.client().call_nodes(std::move(requests), cancel);
        const Deadline deadline = host_.system.next_leader_deadline();
        for (std::size_t i = 0; i < nodes.size(); ++i) {
            // A node that is connected may be just overloaded.
            while (!replies[i].ok() && is_connected(nodes[i]) && !deadline.passed()) {
                TRY(cancel.check());
                host_.system.pause();
                replies[i] =
                    std::move(groups_.client().call_nodes({{nodes[i], request}}, cancel)[0]);
            }
            if (!replies[i].ok())
                return refusal(fmt::format("Node {} does not answer, and may have newer rows.",
                                           nodes[i]))
                    .hint("Start that node, or name it as lost too.");
            for (const ListReplicas::Line& line :
                 TRY(decode_fields<ListReplicas::Answer>(*replies[i])))
                replicas_[line.group].push_back(line);
        }
        return {};
    }

    // Such a member forms a majority with the witness, and waits for a snapshot that no node can provide.
    Status check_outdated_member(GroupId group) {
        const GroupSpec& spec = *placement_.directory.find(group);
        const std::vector<ListReplicas::Line>& replicas = replicas_[group];
        if (spec.witness == 0 || spec.is_down ||
            std::ranges::any_of(replicas, &ListReplicas::Line::has_rows))
            return {};
        for (const ListReplicas::Line& line : replicas)
            if (line.node != spec.witness && spec.voters.contains(line.node))
                return refusal(fmt::format("Node {} has only an outdated copy of commit group {}.",
                                           line.node, group))
                    .hint(fmt::format("To continue from that copy, stop node {0}, restart node "
                                      "{1}, and name node {0} as lost too.",
                                      spec.witness, line.node));
        return {};
    }

    Status plan_group(GroupId group) {
        // Far above the terms that the lost nodes can have reached among themselves
        constexpr RaftTerm kTermGap = 1000;
        const std::vector<ListReplicas::Line>& replicas = replicas_[group];
        if (std::ranges::none_of(replicas, &ListReplicas::Line::has_rows))
            return plan_end_of_group(group);
        const ListReplicas::Line newest =
            std::ranges::max(replicas, {}, [](const ListReplicas::Line& each) {
                return std::tuple(each.last_term, each.last_index, each.has_rows);
            });
        if (!newest.has_rows)
            return refusal(fmt::format(
                               "Node {} has the newest log of commit group {}, but not its rows.",
                               newest.node, group))
                .hint("Stop that node, and name it as lost too.");
        if (newest.can_elect)
            return refusal(fmt::format("Commit group {} has a majority of its voters.", group))
                .hint("Wait for its election, and check `aerolith cluster status` again.");
        const RaftTerm term = std::ranges::max(replicas, {}, &ListReplicas::Line::term).term;
        entry_.repairs.push_back({group, lost_, newest.node, term + kTermGap, newest.resolved});
        return {};
    }

    Status plan_end_of_group(GroupId group) {
        const std::string reason =
            fmt::format("No running node has the rows of commit group {}.", group);
        if (group == kFirstCommitGroup)
            return refusal(reason).hint(
                "Start one of its nodes, or restore a backup into a new cluster.");
        if (has_keys_in_use(placement_, group, TRY(read_unused_keys(host_, placement_))))
            return refusal(reason).hint(
                "Start one of its nodes, or drop the tables that aerolith.relation_groups lists "
                "for this group.");
        entry_.repairs.push_back({group, lost_, 0, 0, {}});
        return {};
    }

    CommitGroups& groups_;
    const CommitGroupsHost& host_;
    GroupPlacement placement_;
    const std::set<RaftNode>& lost_;
    std::set<RaftNode> members_;  // including the lost ones that are not removed yet
    std::map<GroupId, std::vector<ListReplicas::Line>> replicas_;
    SetGroupRepairs entry_;
};

}  // namespace

Result<SetGroupRepairs> plan_group_repairs(CommitGroups& groups, GroupPlacement placement,
                                           const std::set<RaftNode>& lost, CancelToken& cancel) {
    if (groups.host().byzantine)
        return not_supported("repairing a commit group in byzantine mode")
            .detail("The other nodes could not verify the surviving replica.")
            .hint("Restore a backup into a new cluster.");
    return RepairPlanner(groups, std::move(placement), lost).plan(cancel);
}

}  // namespace aerolith
