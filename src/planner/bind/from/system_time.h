#pragma once

#include "planner/bind/from/relations.h"

namespace aerolith {

/// Binds a ledger table with FOR SYSTEM_TIME, under the table's current privileges and policies, and adds it to the
/// scope. The rows have the live columns, without type modifiers, followed by kLedgerVersionColumns.
/// Also binds the row versions of a watch; see changed_rows.h.
Result<LogicalPtr> bind_system_time(BindContext& context, const ast::RelationRef& ref,
                                    Scope& scope);

}  // namespace aerolith
