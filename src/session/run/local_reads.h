#pragma once

#include "session/backend/backend.h"

namespace aerolith {

/// Whether the transaction is read-only under `read_from = local`: then there may be no leader to ask, and
/// all that pg_dump says has to do without.
inline bool only_reads_locally(Backend& session) {
    return session.settings().hot().reads_without_leader && session.storage().cluster() &&
           session.transaction().read_only() &&
           session.transaction().isolation() != IsolationLevel::kSerializable;
}

}  // namespace aerolith
