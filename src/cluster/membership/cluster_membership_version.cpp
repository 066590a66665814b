// Reading and raising the cluster version; see cluster_version.h.
#include "cluster/commands/list.h"
#include "cluster/membership/cluster_membership.h"
#include "cluster/membership/cluster_version.h"
#include "storage/encoding/fields.h"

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
                              "cannot upgrade the cluster to version {}", newest_cluster_version());
        if (spoken == 0)
            return std::move(refused)
                .detail(fmt::format("Node {} is not connected, so its version is unknown.", node))
                .hint("Start the node, or remove it from the cluster.");
        return std::move(refused)
            .detail(fmt::format("Node {} runs a binary that supports at most version {}.", node,
                                spoken))
            .hint("Upgrade the binary on that node first.");
    }
    return {};
}

Status ClusterMembership::request_upgrade(RaftNode leader, Deadline deadline, CancelToken* cancel) {
    if (leader == replica_.self()) return upgrade();
    return ask(leader, encode_fields(MemberRequest::kUpgrade, std::uint64_t{0}), deadline, cancel);
}

Status ClusterMembership::upgrade() {
    if (!leads()) return not_leader_error();
    if (TRY(version()) == newest_cluster_version()) return {};
    TRY(check_upgrade());
    return governance_.log_change(encode_entry(SetVersion{newest_cluster_version()}));
}

}  // namespace aerolith
