#pragma once

#include "features/ledger/ledger_access.h"

namespace aerolith {

/// Produces the rows of FOR SYSTEM_TIME, in the layout that planner/bind/from/system_time.h describes. The arguments are
/// the table, ONLY, AS OF (which ignores the last time), the first and last time, and the attnums (two bytes each) of
/// the columns that policies read. A version without a value for such a column is omitted.
/// The plan checks privileges and row security.
Status read_ledger_versions(std::span<const Value> arguments, SessionContext& session,
                            LedgerResult& result);

}  // namespace aerolith
