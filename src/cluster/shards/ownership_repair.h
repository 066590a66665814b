#pragma once

#include <set>

#include "cluster/shards/group_ownership.h"

namespace aerolith {

/// One change of the keys of a group that has lost the end of its log, and with it perhaps some handovers.
struct OwnershipCorrection {
    std::uint64_t group = 0;
    GroupOwnership next;
    SpanField adopted{};  ///< keys that no group had, and whose rows are lost
    SpanSet erased{};     ///< keys that have a later owner
};

/// Returns the keys that none of `groups` has or is handing over. `groups` has the states of all running groups at one instant.
SpanSet unowned_keys(const std::map<std::uint64_t, GroupOwnership>& groups);

/// Returns the next step towards a state in which every key has exactly one owner, or nullopt if that is reached.
/// `groups` has the states of all running groups at one instant. Only the `repaired` ones change.
std::optional<OwnershipCorrection> next_ownership_correction(
    const std::map<std::uint64_t, GroupOwnership>& groups, const std::set<std::uint64_t>& repaired);

}  // namespace aerolith
