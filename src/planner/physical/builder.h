#pragma once

#include <functional>
#include <map>
#include <set>

#include "planner/physical/path_search.h"
#include "planner/physical/plan.h"

namespace aerolith {

struct LogicalGraphSearch;

/// Creates the plan nodes for the chosen paths and resolves columns to slots. A statement and each of its subqueries
/// have separate builders.
class PhysicalBuilder {
  public:
    using Slots = std::vector<ColumnId>;

    PhysicalBuilder(const Estimator& estimator, const PlanMethods& methods)
        : estimator_(estimator), methods_(methods), search_(estimator, methods) {}

    /// Builds the cheapest plan for the statement. `fraction` is the fraction of the result that the client is expected
    /// to read.
    PhysicalPlan build_plan(const LogicalOp& root, double fraction = 1);

    // The remaining methods are for use by PlanPath::build.

    /// Builds an operator that has only one implementation, above the cheapest paths of its children.
    PhysicalPtr build_operator(const LogicalOp& op);
    PhysicalPtr lock_rows(const LogicalLockRows& op, PhysicalPtr input);
    PhysicalPtr with_cte(const LogicalCte& op, const std::function<PhysicalPtr()>& build_body);
    PhysicalPtr filtered(PhysicalPtr input, const ConditionList& conditions, double rows);
    PhysicalPtr filtered(PhysicalPtr input, const std::vector<ExprPtr>& conditions);
    /// Returns whether `op`, the right side of a lateral join, can process many left rows at a time.
    static bool takes_batches(const LogicalOp& op);
    /// Builds a lateral join as one pipeline, with the right side `op` on top of `left`. REQUIRES: takes_batches(op).
    PhysicalPtr stack_on(PhysicalPtr left, const LogicalOp& op);

    /// Returns a copy of the expression whose columns are slots or correlation parameters.
    ExprPtr resolve(const Expr& expr, const Slots& slots);
    template <class Exprs>
    std::vector<ExprPtr> resolve_all(const Exprs& exprs, const Slots& slots) {
        std::vector<ExprPtr> resolved;
        resolved.reserve(exprs.size());
        for (const auto& expr : exprs) resolved.push_back(resolve(*expr, slots));
        return resolved;
    }
    /// Calls `build_inner` to build a plan that may read the outer row, whose columns are `outer`. Each of `ids` that
    /// is in `outer` is passed to that plan in a correlation parameter. Returns those parameters.
    std::vector<Correlation> correlate(const std::set<ColumnId>& ids, const Slots& outer,
                                       const std::function<void()>& build_inner);
    std::uint32_t new_parameter() { return kFirstCorrelation + next_correlation_++; }
    /// Returns whether the node that is being built runs once for each row of an outer plan.
    bool has_outer_parameters() const { return !outer_parameters_.empty(); }
    /// Calls `build` to create the hash join to which a nested loop switches after too many rows, without affecting the
    /// plan's estimates. Returns null when already inside such a fallback plan.
    PhysicalPtr as_fallback(const std::function<PhysicalPtr()>& build);
    /// Marks the plan as one whose true cost can be far higher for some parameter values. See
    /// PhysicalPlan::has_risky_estimate.
    void note_risky_estimate() { has_risky_estimate_ = true; }

  private:
    PhysicalPtr build(const LogicalOp& op) { return search_.cheapest(op).build(*this, 1); }
    PhysicalPtr build_values(const LogicalValues& op);
    PhysicalPtr build_cte_scan(const LogicalCteScan& op);
    PhysicalPtr build_recursive(const LogicalRecursive& op);
    PhysicalPtr build_graph_search(const LogicalGraphSearch& op);
    /// Returns a node that calls the set-returning functions of `op` for each row of `input`, or once if `input` is
    /// null.
    PhysicalPtr set_functions(const LogicalSetFunction& op, PhysicalPtr input, double rows);
    PhysicalPtr build_insert(const LogicalInsert& op);
    PhysicalPtr build_update(const LogicalUpdate& op);
    PhysicalPtr build_delete(const LogicalDelete& op);
    PhysicalPtr build_commands(const LogicalCommands& op);
    PhysicalPtr build_merge(const LogicalMerge& op);
    /// Sets the ON CONFLICT fields of `node`. `table` is `op` itself, or its counterpart for a partition or descendant
    /// table.
    void fill_conflict(const LogicalInsert& op, const LogicalInsert& table, PhysicalInsert& node);
    std::unique_ptr<PhysicalMerge> merge_into(const LogicalMerge& op, const LogicalMerge& table,
                                              const Slots& slots);
    PhysicalRoute build_route(const Route& route, const LogicalModify& op);
    void fill_modify(const LogicalModify& op, PhysicalModify& node, const Slots& returning_slots);
    PhysicalRowMark resolve_mark(const RowMark& mark, const Slots& slots);

    ExprPtr resolve_subquery(const Expr& expr, const Slots& slots);
    std::shared_ptr<PhysicalSubquery> build_subquery(const SubqueryCall& call, const Slots& slots);
    /// Returns whether every run of the plan within the statement produces the same rows.
    bool is_constant(const LogicalOp& plan) const;
    bool only_reads();

    const Estimator& estimator_;
    const PlanMethods& methods_;
    PathSearch search_;
    std::map<ColumnId, std::uint32_t> outer_parameters_;
    std::set<std::uint32_t> varying_ctes_;  // WITH queries whose rows differ from run to run
    std::map<const Route*, std::shared_ptr<const PhysicalRoute>> routes_;
    /// The init plans (uncorrelated subqueries that run once) of the current command. The key is the subquery's kind
    /// and result columns, which its copies share.
    std::map<std::pair<SubqueryKind, std::vector<ColumnId>>, std::shared_ptr<PhysicalSubquery>>
        init_plans_;
    std::vector<std::shared_ptr<const PhysicalSubquery>> built_subqueries_;
    std::uint32_t next_correlation_ = 0, subqueries_ = 0;
    const LogicalOp* root_ = nullptr;
    // Whether is_repeatable() holds for `root_`; computed on first use
    std::optional<bool> is_repeatable_;
    bool read_only_ = true, is_in_fallback_ = false;
    double subquery_cost_ = 0;  // the cost of one run of each subquery; not included in path costs
    bool has_risky_estimate_ = false;
};

template <class Columns>
void add_columns(const Columns& columns, PhysicalNode& node) {
    for (const auto& column : columns) {
        node.columns.push_back(column.id);
        node.types.push_back(column.type);
    }
}

}  // namespace aerolith
