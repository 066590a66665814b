#include "txn/node/repair_groups.h"

#include "cluster/commands/set_group_repairs.h"
#include "cluster/health/cluster_health.h"

namespace aerolith {

/// Returns what the repairs after the loss of the nodes still wait for, or an empty string if they are complete.
static Result<std::string> describe_unfinished_repair(ClusterNode& cluster, MvccStore& store,
                                                      const std::set<RaftNode>& lost) {
    const auto is_lost = [&](RaftNode node) { return lost.contains(node); };
    std::vector<GroupRepair> repairs = TRY(read_group_repairs(store));
    std::erase_if(
        repairs, [&](const GroupRepair& each) { return std::ranges::none_of(each.lost, is_lost); });
    if (repairs.empty()) return std::string("waiting for the decision to reach this node");
    const ClusterHealth health = TRY(cluster.membership().health());
    for (const GroupRepair& repair : repairs)
        if (repair.survivor != 0 && !repair.is_finished)
            return fmt::format("node {} is taking over commit group {}", repair.survivor,
                               repair.group);
    for (const GroupHealth& group : health.groups) {
        if (group.id == kSystemGroup || group.is_vacant) continue;
        const bool is_repaired = std::ranges::count(repairs, group.id, &GroupRepair::group) > 0;
        if (std::ranges::any_of(group.voters, is_lost) ||
            (is_repaired &&
             (group.leader == 0 || group.voters != group.planned || group.is_copying)))
            return fmt::format("commit group {} is being copied to new replicas", group.id);
    }
    return std::string();
}

static Status await_repairs(ClusterNode& cluster, MvccStore& store, const std::set<RaftNode>& lost,
                            CancelToken& cancel, const ClusterAdministration::Progress& progress) {
    std::string reported;
    for (;; (void)pause_for(std::chrono::milliseconds(100), &cancel)) {
        TRY(cancel.check());
        const std::string pending = TRY(describe_unfinished_repair(cluster, store, lost));
        if (pending.empty()) return {};
        if (std::exchange(reported, pending) != pending) progress(pending);
    }
}

Status repair_groups(ClusterNode& cluster, MvccStore& store, const std::set<RaftNode>& lost,
                     CancelToken& cancel, const ClusterAdministration::Progress& progress) {
    if (lost.empty())
        return Error(SqlState::kInvalidParameterValue, "the list of lost nodes is empty");
    PlacementChange order;
    order.kind = PlacementChange::Kind::kRepair;
    order.lost = lost;
    TRY(cluster.transactions().change_placement(order, cancel));
    Status repaired = await_repairs(cluster, store, lost, cancel, progress);
    if (repaired.ok()) return {};
    return repaired.take_error().hint("The repair continues. Repeat the command to wait for it.");
}

}  // namespace aerolith
