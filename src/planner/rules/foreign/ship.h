#pragma once

#include "planner/rules/rule.h"

namespace aerolith {

/// Replaces each scan of a foreign table with a call of foreign_scan_routine(). For postgres_fdw, the call also takes over
/// the filters, joins, aggregates and limits above the scan, and a whole UPDATE or DELETE, as far as the other server
/// can compute them. Does not inspect subqueries. Must run after the rewrite rules.
void ship_to_foreign_servers(LogicalPtr& root, RuleContext& context);

/// Appends the arguments for `condition` (see ForeignCall), if it compares a scalar column with a value that is known
/// before the scan. Returns whether it does.
bool add_file_bound(const Expr& condition, const LogicalScan& scan, std::vector<ExprPtr>& out);

/// Replaces each scan of a cold partition with a call of cold_scan_routine() or, if its rows are to be locked or changed, adds
/// it to RuleContext::cold_writes. Does not inspect subqueries. Must run after the rewrite rules.
void read_cold_partitions(LogicalPtr& root, RuleContext& context);

}  // namespace aerolith
