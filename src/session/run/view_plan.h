#pragma once

#include "portal/portal.h"
#include "replication/views/view_header.h"

// Answers queries from incremental views; see docs/guides/incremental-views.md.
namespace aerolith {

class SessionContext;

/// A second plan of a query, which reads an incremental view instead of the view's tables.
struct ViewPlan {
    RelationPtr view;
    PhysicalPlanPtr plan;
    std::vector<RoutinePtr> routines;  ///< called by the plan
    ViewDefinition definition;         ///< in the catalog of the plan
    bool is_exact = true;              ///< see ViewMatch
    bool uses_time_zone = false;
};

/// Returns false if plan_from_view() would certainly find nothing. `plan` is the bound plan of the statement.
bool has_view_candidate(const Prepared& prepared, const LogicalOp& plan, const Catalog& catalog);

/// Returns the cheapest plan that reads a view, or null. `bind` binds the statement again. Uses only views that the current role
/// may read, and that belong to that role, a superuser or the owner of their tables: another owner could lock or slow them down.
std::shared_ptr<const ViewPlan> plan_from_view(
    const Prepared& prepared, BindEnvironment environment,
    const std::function<Result<BoundStatement>(BindEnvironment&)>& bind, SessionContext& session);

/// Locks the view, and returns whether the plan may replace the query's own at `snapshot`. Waits for no lock.
Result<bool> is_view_fresh(const ViewPlan& plan, const Snapshot& snapshot, SessionContext& session);

}  // namespace aerolith
