#pragma once

#include <span>

#include "executor/foreign_keys/foreign_keys.h"

namespace aerolith {

/// If locks are managed by another node, acquires in batches the KEY SHARE locks that the checks of `events` will need,
/// which saves a round trip per check. Stops at the first lock that would block.
void prelock_referenced_rows(std::span<const DeferredEvent> events, ExecContext& context);

}  // namespace aerolith
