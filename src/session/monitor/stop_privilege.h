#pragma once

#include "common/oid.h"
#include "runtime/wait.h"

namespace aerolith {

class CatalogView;

/// Fails with 42501 unless the current role may cancel or terminate a session of `owner`.
Status check_may_stop(CatalogView& session, Oid owner, CancelReason reason);

}  // namespace aerolith
