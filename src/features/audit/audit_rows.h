#pragma once

#include "features/ledger/ledger_access.h"

namespace aerolith {

/// Produces the rows of aerolith.audit_records(). Needs 8 bytes of memory for each committed change.
/// The optional argument restricts them to those with that object_id.
Status list_audit_records(std::span<const Value> arguments, SessionContext& session,
                          SessionTransaction& transaction, LedgerResult& result);

}  // namespace aerolith
