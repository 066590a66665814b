#pragma once

#include "session/ledger/ledger_access.h"

namespace aerolith {

/// Produces the rows of aerolith.audit_records(). Needs 8 bytes of memory for each committed change.
Status list_audit_records(Backend& session, LedgerResult& result);

}  // namespace aerolith
