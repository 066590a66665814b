#pragma once

#include <set>

#include "planner/nodes/node.h"
#include "planner/physical/explain.h"

namespace aerolith {

/// The state with which the nodes of one plan build their EXPLAIN output; see PhysicalNode::describe().
class Explainer {
  public:
    Explainer(bool verbose, const Measure& measure, PrintExpr print)
        : verbose_(verbose), measure_(measure), print_(print) {}

    bool is_verbose() const { return verbose_; }
    /// Describes `plan`, appends the result to the children of `parent`, and returns the names of its output slots.
    SlotNames add(const PhysicalNode& plan, ExplainedNode& parent);
    /// Returns the expression as SQL. Nodes print expressions only through this class, which may have to hide constants.
    std::string print(const Expr& expr, const SlotNames& names) const {
        return print_(expr, names);
    }
    /// Returns the expressions as SQL. Their subqueries are added as subplans of the current node.
    std::vector<std::string> printed(const std::vector<ExprPtr>& exprs, const SlotNames& names);
    void add_sort_keys(ExplainedNode& out, const std::vector<SortKey>& keys,
                       const SlotNames& names) const;
    std::optional<Measured> measured(const PhysicalNode& plan) const;
    void add_notes(const PhysicalNode& plan, ExplainedNode& out) const;
    /// Makes EXPLAIN label the source nodes of `pipeline` as parallel-aware. Call it before adding the pipeline's
    /// nodes.
    void divide(const PhysicalNode& pipeline);
    bool is_divided(const PhysicalNode& source) const { return divided_.contains(&source); }

  private:
    const bool verbose_;
    const Measure& measure_;
    const PrintExpr print_;
    std::set<const PhysicalNode*> divided_;
    std::vector<const PhysicalSubquery*> subqueries_;
    std::set<const PhysicalSubquery*> shown_subqueries_;
};

/// Returns an ExplainedNode that holds only the estimates of `plan`.
ExplainedNode estimated(const PhysicalNode& plan, double startup_cost);
/// Sets the node type and the title. `title` defaults to `type`.
void name_node(ExplainedNode& out, std::string_view type, std::string_view title = {},
               bool is_parallel = false);
void name_target(ExplainedNode& out, std::string kind, std::string_view name,
                 std::string_view alias);
void name_aggregate(ExplainedNode& out, bool has_groups, std::string_view mode = {});
void identify(ExplainedNode& out, std::string name, std::string_view value);
void add_list(ExplainedNode& out, std::string label, const std::vector<std::string>& texts);
void add_conditions(ExplainedNode& out, std::string label,
                    const std::vector<std::string>& conditions);
void add_division(ExplainedNode& out, const Parallelism& division);
/// Returns `names` resized to one name per output slot of `plan`. Missing names become "?column?".
SlotNames names_for(const PhysicalNode& plan, SlotNames names = {});

}  // namespace aerolith
