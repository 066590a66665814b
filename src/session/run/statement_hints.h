#pragma once

#include "planner/hints/plan_hints.h"
#include "portal/portal.h"
#include "session/run/measured_plan.h"

// The sources of a statement's hints: its comment, a pinned plan, and the row counts of its earlier runs.
namespace aerolith {

class SessionContext;

/// Like parse_hints(). Also validates the Set hints, and converts their values to the form that SHOW prints.
PlanHints parse_checked_hints(std::string_view text, std::vector<std::string>& problems);

/// Returns the hints for planning the statement, or null if it has none. Sends a warning for each invalid one.
/// REQUIRES: Prepared::tables is set.
std::shared_ptr<PlanHints> find_hints(const Prepared& prepared, SessionContext& session);

/// Returns whether this run of the statement should count the rows of its operators for report_row_counts().
bool wants_row_counts(const Prepared& prepared, const PhysicalPlan& plan, SessionContext& session);
/// Passes the counts of a successful run to the node's RowFeedback, and marks the statement's plan as stale if they
/// correct it. `has_read_all` is false if the consumer may have stopped early.
void report_row_counts(Prepared& prepared, const PhysicalPlan& plan, const ExecContext& context,
                       bool has_read_all, SessionContext& session);

}  // namespace aerolith
