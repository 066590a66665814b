#pragma once

#include "features/endorsement/request.h"
#include "session/instance_parts.h"

namespace aerolith {

/// Executes the statements of another node's transaction at a new snapshot, without locks or a commit, and signs the
/// commit if its prepared shares have the same writes to endorsed tables. If not, fails with 40001 if a concurrent
/// change may be the cause, and otherwise with 0A000. Fails with 42501 if the gateway's roles lack a privilege, and with
/// 55000 if its times are implausible. REQUIRES: the gateway has signed the request, and this runs on a fiber.
Result<Endorsement> repeat_and_endorse(const EndorsementRequest& request, Instance::Parts& node);

}  // namespace aerolith
