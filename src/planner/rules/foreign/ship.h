#pragma once

#include "planner/rules/rule.h"

namespace aerolith {

/// Replaces each scan of a foreign table with a call of foreign_scan_routine(). For postgres_fdw, the call also takes over
/// the filters, joins, aggregates and limits above the scan, and a whole UPDATE or DELETE, as far as the other server
/// can compute them. Does not inspect subqueries. Must run after the rewrite rules.
void ship_to_foreign_servers(LogicalPtr& root, RuleContext& context);

}  // namespace aerolith
