#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "planner/physical/plan.h"
#include "types/json/json_tree.h"

namespace aerolith {

/// What ANALYZE knows of a node; times are milliseconds of all loops, but for the first row's.
struct Measured {
    std::uint64_t rows = 0, loops = 0;
    double first_row_time = 0, time = 0;
    /// Lines of its own: "Name: value", several with two spaces between.
    std::vector<std::string> notes;
};

/// A node as PostgreSQL's EXPLAIN would have it, which has some that we have not and lacks others.
struct ExplainedNode {
    std::string title;
    std::string subplan;  ///< its name, if an expression of its parent runs it
    /// What the title says, for programs: "Node Type", "Relation Name" ...
    std::vector<JsonMember> identity;
    double startup_cost = 0, cost = 0, rows = 0, width = 0;
    std::optional<Measured> measured;
    /// Texts, lists of them and numbers: "Filter", "Sort Key" ...
    std::vector<JsonMember> details;
    std::vector<std::string> notes;
    std::vector<ExplainedNode> children;
};

using Measure = std::function<std::optional<Measured>(const PhysicalNode&)>;
ExplainedNode explain_plan(const PhysicalPlan& plan, bool verbose, const Measure& measure);

/// A physical expression as SQL; `names` are those of its input slots.
std::string print_expr(const Expr& expr, const std::vector<std::string>& names);

}  // namespace aerolith
