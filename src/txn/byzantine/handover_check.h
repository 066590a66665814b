#pragma once

#include "txn/gateway/member_quorum.h"

namespace aerolith {

// In byzantine mode, neither leader of a handover is trusted. The members of each group sign its steps for the other
// group; see cluster/state/handover_proof.h.

/// Replaces the rows and the horizon of an exported handover by ones that the other members can confirm, and adds the
/// signatures of those that do. Too few may sign, for example if `recipient` has adopted the rows already.
Status sign_handover(CommitGroups& groups, GroupId recipient, AdoptKeys& request,
                     CancelToken& cancel);
/// Serves ReadHorizon.
Result<Timestamp> read_member_horizon(CommitGroups& groups, GroupId group,
                                      const ReadHorizon& request, CancelToken& cancel);
/// Serves ConfirmRelease. Fails with 57P03 if this node cannot confirm it.
Result<HandoverSignature> confirm_release(CommitGroups& groups, GroupId group,
                                          const ConfirmRelease& request, CancelToken& cancel);
/// Serves ConfirmAdoption. Fails with 57P03 if this node cannot confirm it.
Result<HandoverSignature> confirm_adoption(CommitGroups& groups, GroupId group,
                                           const ConfirmAdoption& request, CancelToken& cancel);

}  // namespace aerolith
