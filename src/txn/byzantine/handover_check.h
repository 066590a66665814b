#pragma once

#include "txn/gateway/member_quorum.h"

namespace aerolith {

// In byzantine mode, neither leader of a handover trusts the other; each asks the other group's members.

/// Replaces the rows and the horizon of an exported handover by ones that the other members can confirm.
Status make_handover_verifiable(CommitGroups& groups, AdoptKeys& request, CancelToken& cancel);
/// Serves ReadHorizon.
Result<Timestamp> read_member_horizon(CommitGroups& groups, GroupId group,
                                      const ReadHorizon& request, CancelToken& cancel);
/// Fails with 57P03 unless `recipient` has adopted the rows already, or the members of their former owner confirm them.
Status verify_handover(CommitGroups& groups, GroupId recipient, const AdoptKeys& request,
                       CancelToken& cancel);
/// Serves ConfirmRelease. Fails with 57P03 if this node cannot confirm it.
Result<bool> confirm_release(CommitGroups& groups, GroupId group, const ConfirmRelease& request,
                             CancelToken& cancel);
/// Serves ConfirmAdoption. Fails with 57P03 if this node cannot confirm it.
Result<bool> confirm_adoption(CommitGroups& groups, GroupId group, const ConfirmAdoption& request,
                              CancelToken& cancel);

}  // namespace aerolith
