#pragma once

#include "planner/nodes/aggregate.h"
#include "planner/nodes/commands.h"
#include "planner/nodes/cte.h"
#include "planner/nodes/cte_scan.h"
#include "planner/nodes/delete.h"
#include "planner/nodes/distinct.h"
#include "planner/nodes/empty.h"
#include "planner/nodes/exchange.h"
#include "planner/nodes/filter.h"
#include "planner/nodes/gather.h"
#include "planner/nodes/hash_join.h"
#include "planner/nodes/insert.h"
#include "planner/nodes/limit.h"
#include "planner/nodes/lock_rows.h"
#include "planner/nodes/merge.h"
#include "planner/nodes/merge_join.h"
#include "planner/nodes/nested_loop_join.h"
#include "planner/nodes/project.h"
#include "planner/nodes/recursive.h"
#include "planner/nodes/scan.h"
#include "planner/nodes/set_function.h"
#include "planner/nodes/set_operation.h"
#include "planner/nodes/shipped_rows.h"
#include "planner/nodes/sort.h"
#include "planner/nodes/update.h"
#include "planner/nodes/values.h"
#include "planner/nodes/virtual_scan.h"
#include "planner/nodes/window.h"
#include "planner/physical/plan_fwd.h"
#include "planner/rules/snapshot_use.h"

namespace aerolith {

/// One equality of `(a, b) IN (SELECT ...)`.
struct SubqueryKey {
    ExprPtr outer,
        inner;  ///< over the slots of the outer row, and over those of the subquery's row
    Oid type = kInvalidOid;  ///< the type as which both are hashed
};

/// The plan of a subquery inside an expression.
struct PhysicalSubquery {
    SubqueryKind kind = SubqueryKind::kScalar;
    std::uint32_t number = 0;  // the subplan's number in EXPLAIN
    PhysicalPtr plan;
    std::vector<Correlation> correlations;
    /// The subquery reads no outer row, so one run suffices for the whole statement.
    bool constant = false;
    /// For an init plan, which is a constant subquery with one result: the correlation parameter
    /// that keeps the result for the rest of the statement. 0 for other subqueries.
    std::uint32_t result_parameter = 0;
    bool is_repeatable = false;  ///< for an init plan: running it has no effect
    /// For ANY / ALL: the comparison, over the outer row's `outer_width` slots followed by the subquery's.
    ExprPtr comparison;
    std::uint32_t outer_width = 0;
    /// If not empty, the comparison is answered for all rows from a hash table of the subquery's keys.
    std::vector<SubqueryKey> hash_keys;
};

/// The estimated cost of planning a simple statement, in microseconds.
inline constexpr double kPlanningCost = 50;

/// Specifies how a cursor gets the rows that it has passed, when it first moves backward.
enum class CursorRewind : std::uint8_t {
    kNone,    ///< The cursor only moves forward.
    kRerun,   ///< The plan runs again at the same snapshot, so reading forward stores nothing.
    kStored,  ///< The rows are stored as they are fetched.
};

/// A cold partition whose rows a statement may lock or change. The plan treats it as empty.
struct ColdWrite {
    Oid table = kInvalidOid;
    /// Returns rows if the partition must be thawed first. Null if it must be in any case.
    PhysicalPlanPtr probe;
};

/// A planned statement, kept by the plan cache.
struct PhysicalPlan {
    PhysicalPtr root;
    double cost = 0;  // estimated microseconds of one core
    /// Whether the true cost can be far higher for some parameter values: a filtered scan is expected
    /// to stop early, a costly subquery is not part of `cost`, or a column has skewed values.
    bool has_risky_estimate = false;
    /// True if an estimate used the current result of current_setting()
    bool depends_on_setting = false;
    std::uint32_t correlation_count = 0;  // the number of correlation parameters in the whole plan
    bool read_only = true;
    CursorRewind rewind = CursorRewind::kNone;  // for a cursor with neither SCROLL nor NO SCROLL
    bool in_turn = false;     // rows are processed one at a time; see needs_row_at_a_time()
    std::vector<Oid> tables;  // the tables that the plan uses
    std::vector<RelationPtr> partitioned_tables;
    /// The subqueries in the expressions of all nodes, except those of fallback plans.
    std::vector<std::shared_ptr<const PhysicalSubquery>> subqueries;
    bool hides_rows = false;  // see RuleContext
    std::uint64_t id = 0;     // see plan_id()
    std::vector<ColdWrite> cold_writes;
    SnapshotUse snapshot_use;
    /// The error from evaluating a constant expression during planning. It must be raised before the plan runs and
    /// before its result columns are described to the client.
    std::optional<Error> constant_error;
    /// True if the plan can update or delete rows. Only then are the lists below filled; see Concealment.
    bool changes_stored_rows = false;
    std::vector<Oid> written_tables;
    std::vector<Oid> rewriting_roles;  // the owners of the written views, and of tables with rules
};

}  // namespace aerolith
