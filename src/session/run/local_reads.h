#pragma once

#include "session/backend/backend.h"

namespace aerolith {

/// Returns true for a read-only, non-serializable transaction in a cluster with `read_from = local`. There may be no
/// leader then, so every statement that pg_dump sends must work without one.
inline bool only_reads_locally(Backend& session) {
    return session.settings().hot().reads_without_leader && session.storage().cluster() &&
           session.transaction().read_only() &&
           session.transaction().isolation() != IsolationLevel::kSerializable;
}

}  // namespace aerolith
