#pragma once

#include "cluster/commands/change_ownership.h"

namespace aerolith {

/// Returns whether the next entry of the group can be applied, and changes only keys of commit groups. Does not check that
/// another group has released the adopted rows. An error means that the store has failed.
Result<bool> is_valid_ownership_change(MvccStore& store, std::uint64_t group,
                                       const ChangeOwnership& change);

}  // namespace aerolith
