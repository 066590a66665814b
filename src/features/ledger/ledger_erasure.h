#pragma once

#include "features/support/ledger_access.h"

namespace aerolith {

/// Implements aerolith.ledger_erase(table, column, value, reason). Returns the number of erased entries.
Result<Value> erase_ledger_rows(SessionContext& session, SessionFeatures& features,
                                StatementRunner& runner, const std::vector<Value>& arguments);
/// Implements aerolith.ledger_erase_dropped(table ID, column number, text, reason), for a dropped table.
Result<Value> erase_dropped_ledger_rows(SessionContext& session, SessionFeatures& features,
                                        const std::vector<Value>& arguments);

}  // namespace aerolith
