#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "planner/physical/plan.h"
#include "types/json/json_tree.h"

namespace aerolith {

/// The EXPLAIN ANALYZE measurements of a node. Times are in milliseconds. `rows` and `time` are totals over all loops;
/// `first_row_time` is not.
struct Measured {
    std::uint64_t rows = 0, loops = 0;
    double first_row_time = 0, time = 0;
    /// Extra output lines, each consisting of "Name: value" pairs separated by two spaces.
    std::vector<std::string> notes;
};

/// A node of the EXPLAIN output. These are PostgreSQL's node types, which do not map one-to-one to our plan nodes.
struct ExplainedNode {
    std::string title;
    std::string subplan;  ///< the subplan's name, if this node is a subplan of its parent
    /// The contents of `title` as separate properties for the JSON, YAML and XML formats, such as "Node Type" and
    /// "Relation Name".
    std::vector<JsonMember> identity;
    double startup_cost = 0, cost = 0, rows = 0, width = 0;
    std::optional<Measured> measured;
    /// Further properties, such as "Filter" and "Sort Key". Each is a string, a list of strings or a number.
    std::vector<JsonMember> details;
    std::vector<std::string> notes;
    std::vector<ExplainedNode> children;
};

/// Returns a physical expression as SQL. `names` are the names of its input slots.
std::string print_expr(const Expr& expr, const std::vector<std::string>& names);
/// Like print_expr(), but prints `?` for each constant, and shortens a long expression.
std::string summarize_expr(const Expr& expr, const std::vector<std::string>& names);
using PrintExpr = decltype(&print_expr);

/// Returns the measurements of a plan node, or nullopt if there are none.
using Measure = std::function<std::optional<Measured>(const PhysicalNode&)>;
/// Returns the EXPLAIN tree of a plan.
ExplainedNode explain_plan(const PhysicalPlan& plan, bool verbose, const Measure& measure,
                           PrintExpr print = print_expr);

}  // namespace aerolith
