#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "parser/parser.h"
#include "planner/custom_plans.h"
#include "planner/planner.h"
#include "session/client.h"
#include "session/cursor_rows.h"
#include "session/cursor_run.h"

namespace aerolith {

class PlanInstance;

/// Describes a statement that the server wrote to enforce a constraint; see InternalQueries.
struct GeneratedFor {
    std::vector<Oid> tables;  ///< empty: a user's statement
    /// The statement is a SELECT of the server's own, for which the current role needs no privilege
    /// on `tables`.
    bool only_inspects = false;
};

/// A parsed statement with, for queries, its result shape and a plan for the catalog it was made
/// for.
struct Prepared {
    std::string name;
    std::string text;
    std::optional<RawStatement> raw;  // nullopt: the empty query
    StoredTree stored;          // of a statement of a SQL-standard body; bound instead of `raw`
    bool is_query = false;      // SELECT, INSERT, UPDATE, DELETE
    bool fixed_result = false;  // its columns have been promised: a new plan may not change them
    bool from_sql = false;      // PREPARE, for pg_prepared_statements
    std::int64_t prepare_time = 0;
    std::vector<Oid> parameters;
    bool more_parameters = false;  // types of parameters beyond those given are deduced
    std::vector<ResultField> fields;
    bool returns_rows = false;
    bool is_for_cursor = false;
    std::string declaration;      // the PREPARE or DECLARE that has made it, if one has
    std::vector<Oid> positioned;  // see BoundStatement
    ast::StatementKind kind = ast::StatementKind::kSelect;
    PhysicalPlanPtr plan;                       // the generic one
    std::shared_ptr<CustomPlans> custom_plans;  // null if parameter values cannot change the plan
    ParameterOrigin parameter_origin = ParameterOrigin::kPrepared;
    /// The plan may serve other messages with the same text (QueryCache). Planning again clears it.
    bool is_reusable = false;
    /// If set, `raw` may have other literals than the statement that starts at this offset of `text`.
    std::optional<int> parse_again_at;
    /// Parameter values may exclude partitions that the plan has; see plan_for_values().
    bool prunes_by_values = false, has_pruned_by_values = false;
    std::vector<Value> known_values;  ///< if not empty, the plan is valid only for these parameters
    std::int64_t generic_runs = 0, custom_runs = 0;
    std::shared_ptr<PlanInstance> instance;  // of its last run
    std::vector<TableUse> tables;
    std::vector<RelationAccess> accesses;
    std::vector<ObjectAccess> objects;
    /// The result of check_privileges(), valid as long as the plan. If it failed, the plan is empty.
    std::optional<Error> denial;
    GeneratedFor generated;
    PastReads past_reads = PastReads::kStatement;
    std::shared_ptr<const Expr> as_of;
    std::vector<RoutinePtr> routines;  // that the plan calls
    /// Of a statement inside a function: its variables, while it is planned and run, and what its
    /// only column becomes.
    Variables* variables = nullptr;
    Type wanted;
    std::uint64_t catalog_number = 0;  // of the one it was planned with
    std::uint64_t catalog_version = 0;
    std::vector<Oid> search_path;
    Oid role = kInvalidOid;
    bool row_security = true;  // as the setting was
};

using PreparedPtr = std::shared_ptr<Prepared>;

/// A prepared statement with its parameters, ready to run or under way.
struct Portal {
    std::string name;
    std::shared_ptr<const ast::Statement> declaration;  // of a cursor: its plan may point into it
    PreparedPtr statement;
    std::vector<Value> parameters;
    std::vector<ValueFormat> formats;
    std::unique_ptr<CursorRun> run;  // once suspended, and for cursors
    std::unique_ptr<CursorRows>
        rows;  // all of them, of a SCROLL cursor and of one that outlives its transaction
    bool no_scroll = false;
    bool held = false;  // WITH HOLD, its transaction committed
    bool started = false;
    bool done = false;
    // Of one that is no query, once it has run:
    std::string tag;
    bool answers_rows = false;
    bool is_cursor = false;      // DECLARE
    bool is_positioned = false;  // WHERE CURRENT OF may name it
    bool holdable = false;
    bool is_read_by_loop = false;  // of a procedure, which may end the transaction meanwhile
    bool scrollable = false;
    std::uint64_t rows_sent = 0;
    std::int64_t nanos = 0;    // that it has run
    std::uint64_t number = 0;  // ascending in the order of their making
    std::int64_t creation_time = 0;
    /// In each of the statement's `positioned`, of the row that it is on; nothing: it is on none.
    std::optional<std::vector<Value>> places;

    /// For all rows that come from its plan: it is on the last one, and they lose their places.
    Chunk& pass(Chunk& chunk);
};

using PortalPtr = std::shared_ptr<Portal>;

/// Whether it has a plan.
bool is_query_kind(ast::StatementKind kind);
/// "SELECT 5", "INSERT 0 1": what CommandComplete says of a query.
std::string query_tag(ast::StatementKind kind, std::uint64_t rows);

}  // namespace aerolith
