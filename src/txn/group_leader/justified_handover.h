#pragma once

#include "cluster/commands/change_ownership.h"

namespace aerolith {

class RaftReplica;

/// Completes an entry that the leader of `replica` is about to log. If the log `is_checked`, adds the step, and fails with
/// 57P03 unless the members would accept the entry. Also fails while the log has yet to follow a change of mode.
/// REQUIRES: no ChangeOwnership is in flight.
Status justify_handover_step(MvccStore& store, const RaftReplica& replica, bool is_checked,
                             ChangeOwnership& entry, HandoverStep step);

}  // namespace aerolith
