// The leader's handler for requests that change which nodes store which rows.
#include "txn/system_leader/leader_term.h"
#include "txn/system_leader/leader_term_reply.h"

namespace aerolith {

std::string LeaderTerm::take(RaftNode, const ChangePlacementRequest& request, CancelToken& cancel) {
    const PlacementChange& order = request.order;
    Status changed = FieldReader::corrupt();
    if (order.kind == PlacementChange::Kind::kAssign) changed = assign_indexes(order);
    if (order.kind == PlacementChange::Kind::kAssignHistory) changed = assign_history(order);
    if (order.kind == PlacementChange::Kind::kMove && uses_commit_groups())
        changed = move_group_replica(order);
    if (order.kind == PlacementChange::Kind::kRepair && uses_commit_groups())
        changed = begin_repairs(order.lost, cancel);
    if (ended_.load()) return stale();
    return changed.ok() ? done() : failure(changed.error());
}

}  // namespace aerolith
