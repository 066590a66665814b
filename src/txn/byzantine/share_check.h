#pragma once

#include "txn/gateway/member_quorum.h"

namespace aerolith {

/// Serves CheckShare. Waits briefly for the `Prepare`, and for the outcomes of earlier ones that conflict with it, and
/// then fails with 57P03. Ends the wait early to report an undecided commit that is younger than the requested one. A
/// valid share stays valid until its outcome, because later conflicting ones wait in turn.
Result<CheckShare::Answer> check_share(CommitGroups& groups, GroupId group,
                                       const CheckShare& request, CancelToken& cancel);

}  // namespace aerolith
