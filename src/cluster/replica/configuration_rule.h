#pragma once

#include "cluster/replica/append_rules.h"
#include "cluster/signing/signing_member.h"

namespace aerolith {

/// Returns whether the log before a configuration entry of the system group justifies it: at most one voter changes, only
/// members gain a role, and only a node that is being removed loses its vote. Evaluates the entries that are not applied
/// yet, so all voters reach the same result. Fails if the node lacks these entries or its state.
Result<bool> is_justified_system_configuration(const OfferedEntry& offer,
                                               const SigningOptions& signing);

}  // namespace aerolith
