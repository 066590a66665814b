#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "parser/parser.h"
#include "planner/bind/stored/embedded_expressions.h"
#include "planner/custom_plans.h"
#include "planner/planner.h"
#include "portal/client.h"
#include "portal/cursor_rows.h"
#include "portal/cursor_run.h"
#include "portal/restart_backoff.h"

namespace aerolith {

/// Describes a statement that the server generated to enforce a constraint; see InternalQueries.
struct GeneratedFor {
    std::vector<Oid> tables;  ///< empty for a user's statement
    /// True for a server-generated statement that the current role may run without privileges on `tables`.
    bool only_inspects = false;
    EmbeddedExpressions embedded = {};
};

struct PlanHints;
struct ViewPlan;  // session/run/view_plan.h

/// A parsed statement. For a query it also holds the result columns, the cached plan, and the catalog version and
/// settings that the plan depends on.
struct Prepared {
    std::string name;
    std::string text;
    std::optional<RawStatement> raw;  // nullopt: the empty query
    StoredTree stored;                // from a SQL-standard routine body; bound instead of `raw`
    bool is_query = false;            // SELECT, INSERT, UPDATE, DELETE
    bool fixed_result = false;        // columns were described; replanning must keep them
    bool from_sql = false;            // created by PREPARE, for pg_prepared_statements
    std::int64_t prepare_time = 0;
    std::vector<Oid> parameters;
    bool more_parameters = false;  // infer the types of undeclared parameters
    std::vector<ResultField> fields;
    bool returns_rows = false;
    bool is_for_cursor = false;
    bool reads_transition_table = false;
    std::string declaration;      // text of its PREPARE or DECLARE, if any
    std::string query_string;     // the Query message that contained `declaration`, if any
    std::vector<Oid> positioned;  // tables that WHERE CURRENT OF can modify, for a cursor
    ast::StatementKind kind = ast::StatementKind::kSelect;
    PhysicalPlanPtr plan;                       // the generic plan
    std::shared_ptr<CustomPlans> custom_plans;  // null if parameter values cannot change the plan
    std::shared_ptr<const ViewPlan> view_plan;  // set if an incremental view may have the result
    /// Plans that route rows to one more partition, by its OID; see LateRoutes.
    std::map<Oid, std::shared_ptr<Prepared>> arrival_plans;
    std::set<Oid> arrivals;  // in such a plan: the partition, with its ancestors and descendants
    ParameterOrigin parameter_origin = ParameterOrigin::kPrepared;
    /// True if the QueryCache may reuse the plan for other query messages with the same text. Replanning clears this.
    bool is_reusable = false;
    /// Set if `raw` was parsed from a text with other literals. Before replanning, the statement at this offset of
    /// `text` must then be parsed again.
    std::optional<int> parse_again_at;
    /// `prunes_by_values` is true if parameter values may rule out some of the plan's partitions; see
    /// plan_for_values().
    bool prunes_by_values = false, has_pruned_by_values = false;
    std::vector<Value> known_values;  ///< if not empty, the plan is valid only for these parameters
    std::int64_t generic_runs = 0, custom_runs = 0;
    std::uint64_t runs_since_planning = 0;
    std::shared_ptr<const PlanHints>
        hints;                       // of its comment, a pinned plan or earlier runs; may be null
    bool is_only_explained = false;  // the plan never runs, so it may use hypothetical indexes
    RestartBackoff restarts;
    std::vector<TableUse> tables;
    std::vector<RelationAccess> accesses;
    std::vector<ObjectAccess> objects;
    /// The result of check_privileges(), valid as long as the plan. If it failed, the plan is empty.
    std::optional<Error> denial;
    GeneratedFor generated;
    AsOfMode as_of_mode = AsOfMode::kStatement;
    std::shared_ptr<const Expr> as_of;
    std::vector<RoutinePtr> routines;  // called by the plan
    /// For a statement inside a function: the function's variables, set only during planning and execution.
    Variables* variables = nullptr;
    /// For a statement inside a function: the type to which its only column is converted.
    Type wanted;
    std::uint64_t catalog_number = 0;  // Catalog::number() of the catalog used for planning
    std::uint64_t catalog_version = 0;
    std::vector<Oid> search_path;
    Oid role = kInvalidOid;
    bool row_security = true;  // the setting at planning time
};

using PreparedPtr = std::shared_ptr<Prepared>;

/// A prepared statement with bound parameters, ready to run or partly fetched. Also represents a cursor.
struct Portal {
    std::string name;
    // Owns a cursor's syntax tree, which its plan may point into
    std::shared_ptr<const ast::Statement> declaration;
    PreparedPtr statement;
    PhysicalPlanPtr plan;  // the generic or custom plan, once the query has begun to run
    std::vector<Value> parameters;
    std::vector<ValueFormat> formats;
    class Pipeline* pipeline = nullptr;  // set while the portal runs as a part of one
    std::unique_ptr<CursorRun> run;      // for cursors and suspended portals
    std::unique_ptr<CursorRows>
        rows;  // the rows fetched so far, or without `run` the materialized result
    /// Creates another run at the cursor's snapshot. Set for CursorRewind::kRerun.
    std::function<std::unique_ptr<CursorRun>()> rerun;
    /// The cursor's position: 0 before the first row, and the number of rows plus 1 after the last.
    std::uint64_t position = 0;
    bool is_at_end = false;
    bool no_scroll = false;
    bool held = false;  // WITH HOLD, and its transaction has committed
    bool started = false;
    bool done = false;
    // For a utility statement, set once it has run:
    std::string tag;
    bool utility_returns_rows = false;
    bool is_cursor = false;      // created by DECLARE
    bool is_positioned = false;  // usable in WHERE CURRENT OF
    bool holdable = false;
    bool is_read_by_loop = false;  // read by a procedure's loop, whose body may end the transaction
    bool scrollable = false;
    std::uint64_t rows_sent = 0;
    std::int64_t nanos = 0;    // execution time so far
    std::uint64_t number = 0;  // increases in order of creation
    std::int64_t creation_time = 0;
    /// The current row's ctid in each table of `statement->positioned`, for WHERE CURRENT OF. nullopt if the cursor is
    /// not on a row.
    std::optional<std::vector<Value>> places;

    /// Moves forward and returns up to `max_rows` rows, or an empty chunk at the end.
    Result<Chunk> fetch(std::uint64_t max_rows);
    /// Runs the plan to its end and keeps the position. Stores all rows of a scrollable cursor in `rows`, and otherwise
    /// those not yet fetched. REQUIRES: `rows` is set.
    Status materialize();
    /// Records the locations of the last row of `chunk` in `places`, removes the hidden location columns and returns
    /// `chunk`. Must be called for every chunk that the plan produces.
    Chunk& pass(Chunk& chunk);
};

/// Fails with 0A000 if Bind has fixed one format per column, and the result now has more columns than formats.
inline Status check_formats_fit(const Portal& portal, std::size_t columns) {
    if (portal.formats.size() <= 1 || columns <= portal.formats.size()) return {};
    return Error(SqlState::kFeatureNotSupported, "cached plan must not change result type")
        .because(ErrorReason::kResultTypeChanged);
}

using PortalPtr = std::shared_ptr<Portal>;

/// Returns true for the statements that have a plan: SELECT, INSERT, UPDATE, DELETE and MERGE.
bool is_query_kind(ast::StatementKind kind);
/// Returns the CommandComplete tag of a query, such as "SELECT 5" or "INSERT 0 1".
std::string query_tag(ast::StatementKind kind, std::uint64_t rows);

/// Fails with 0A000 if the planned statement changes or locks rows, which a STABLE or IMMUTABLE function must not do.
Status check_allowed_in_stable_function(const Prepared& prepared);

}  // namespace aerolith
