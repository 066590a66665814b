// Which version of the cluster its nodes speak: see cluster_version.h.
#include "cluster/cluster_membership.h"
#include "cluster/cluster_version.h"
#include "cluster/commands/list.h"

namespace aerolith {

Result<std::uint32_t> ClusterMembership::version() const {
    return read_cluster_version(store_);
}

Status ClusterMembership::check_upgrade() const {
    for (const auto& [node, address] : TRY(members())) {
        const std::uint32_t spoken =
            node == configuration_.node ? newest_cluster_version() : network_.version_of(node);
        if (spoken >= newest_cluster_version()) continue;
        Error refused = error(SqlState::kObjectNotInPrerequisiteState,
                              "the cluster cannot go on to version {}", newest_cluster_version());
        if (spoken == 0)
            return std::move(refused)
                .detail(fmt::format("Node {} is not connected, so that its version is not known.",
                                    node))
                .hint("Start it, or remove it.");
        return std::move(refused)
            .detail(
                fmt::format("Node {} runs a program that speaks version {} at most.", node, spoken))
            .hint("Upgrade it first.");
    }
    return {};
}

Status ClusterMembership::ask_to_upgrade(RaftNode leader, Deadline deadline, CancelToken* cancel) {
    if (leader == replica_.self()) return upgrade();
    return ask(leader, MemberRequest::kUpgrade, 0, deadline, cancel);
}

Status ClusterMembership::upgrade() {
    if (!leads()) return does_not_lead();
    if (TRY(version()) == newest_cluster_version()) return {};
    TRY(check_upgrade());
    return replica_.propose_and_wait(encode_entry(SetVersion{newest_cluster_version()}));
}

}  // namespace aerolith
