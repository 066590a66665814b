#pragma once

#include "features/audit/session_audit.h"
#include "session/state/session_context.h"

namespace aerolith {

/// Prepares the deletion of a database's ledger, unless it is empty. Adds its audit records, and a record with its final
/// size and root hash, to the session's transaction, and thus to the ledger of the session's database.
/// REQUIRES: the dropped database has no sessions.
Status record_ledger_drop(const DatabaseDescriptor& dropped, SessionContext& session,
                          SessionAudit& audit);

}  // namespace aerolith
