#pragma once

#include "common/result.h"

namespace aerolith {

class SessionContext;

/// Verifies the inverted (GIN) indexes of the session's database against their tables. Fails with XX002 on a mismatch.
Status check_inverted_indexes(SessionContext& session);

}  // namespace aerolith
