#pragma once

#include "catalog/exits.h"
#include "features/support/ledger_access.h"

namespace aerolith {

/// Must be called before the entries of the ledger `tables`, or of all if that is empty, leave through `exit`. Fails
/// with 42501 if one of the tables has a mask for the current role. Includes check_no_dropped_masks().
Status disclose_ledger(ValueExit exit, const std::set<LedgerTableId>& tables,
                       SessionContext& session);

/// Fails with 42501 if a mask was dropped together with its column or with one of the `tables`, unless the current role
/// has BYPASSRLS. The values remain in the ledger, but the roles to which the mask applied are no longer known.
Status check_no_dropped_masks(const std::set<LedgerTableId>& tables, SessionContext& session);

}  // namespace aerolith
