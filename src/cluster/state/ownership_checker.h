#pragma once

#include "cluster/commands/change_ownership.h"
#include "cluster/signing/signing_guards.h"

namespace aerolith {

/// Returns whether the next entry of the group can be applied, changes only keys of commit groups, and has exactly the
/// effect of its HandoverStep on the stored GroupOwnership. is_justified_handover() checks the step itself. An error means
/// that the store has failed.
Result<bool> is_valid_ownership_change(MvccStore& store, std::uint64_t group,
                                       const ChangeOwnership& change, SigningGuards guards = {});

}  // namespace aerolith
