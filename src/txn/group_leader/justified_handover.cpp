#include "txn/group_leader/justified_handover.h"

#include "cluster/replica/raft_replica.h"
#include "cluster/state/handover_proof.h"
#include "cluster/state/ownership_checker.h"
#include "txn/protocol/leader_errors.h"

namespace aerolith {

Status justify_handover_step(MvccStore& store, const RaftReplica& replica, bool is_checked,
                             ChangeOwnership& entry, HandoverStep step) {
    if (is_checked != (replica.replication() == ReplicationMode::kByzantine))
        return no_leader_error();
    if (!is_checked) return {};
    if (step.kind == HandoverStep::Kind::kAdoption)
        for (const HandoverSignature& signature : step.signatures)
            entry.next.horizon = std::max(entry.next.horizon, signature.horizon);
    entry.step = std::move(step);
    if (!replica.guards().on(SigningGuards::kJustifiedHandovers)) return {};
    if (TRY(is_justified_handover(store, replica.signing(), replica.group(), entry)) &&
        TRY(is_valid_ownership_change(store, replica.group(), entry)))
        return {};
    return no_leader_error();
}

}  // namespace aerolith
