#pragma once

#include "common/result.h"

namespace aerolith {

class SessionContext;

/// Runs IndexKind::check for the indexes of the session's database that have it. Fails with XX002 on a mismatch.
Status check_indexes(SessionContext& session);

}  // namespace aerolith
