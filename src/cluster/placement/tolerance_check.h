#pragma once

#include "cluster/commands/set_group_placement.h"

namespace aerolith {

/// Returns whether `change` leaves all rows in groups that tolerate as many Byzantine nodes as their committed rules
/// request, or at least as many as before; see docs/internals/byzantine-entries.md. `members` are the nodes of the cluster.
/// An error means that the store has failed. REQUIRES: is_valid_placement().
Result<bool> keeps_fault_tolerance(MvccStore& store, const SetGroupPlacement& change,
                                   const std::set<RaftNode>& members);

}  // namespace aerolith
