#pragma once

#include <functional>
#include <map>
#include <set>

#include "planner/cost/estimate.h"
#include "planner/physical/plan.h"
#include "planner/physical/plan_methods.h"

namespace aerolith {

/// An order the parent would like: key columns with their direction.
struct WantedOrder {
    struct Key {
        ColumnId column = 0;
        bool descending = false;
        bool nulls_first = false;
    };
    std::vector<Key> keys;
    /// Fraction of the rows that will be read before a LIMIT stops.
    double fraction = 1;
};

/// Chooses access paths and join methods and resolves columns to slots. One per statement.
class PhysicalBuilder {
  public:
    PhysicalBuilder(const Estimator& estimator, PlanMethods methods)
        : estimator_(estimator), methods_(methods) {}

    PhysicalPlan build_plan(const LogicalOp& root);

  private:
    struct Built {
        PhysicalPtr node;
        /// Order the rows come in, as columns; empty: none known.
        std::vector<WantedOrder::Key> order;
    };
    using Slots = std::vector<ColumnId>;

    Built build(const LogicalOp& op, const WantedOrder& wanted);
    Built build_filter(const LogicalFilter& op, const WantedOrder& wanted);
    Built build_scan(const LogicalScan& op, std::vector<ExprPtr> conditions,
                     const WantedOrder& wanted);
    Built build_virtual_scan(const LogicalVirtualScan& op, const std::vector<ExprPtr>& conditions);
    /// `limit`: of the rows it gives.
    Built build_project(const LogicalProject& op, const WantedOrder& wanted,
                        const LogicalLimit* limit);
    Built build_join(const LogicalJoin& op, const WantedOrder& wanted);
    /// `left`: that side as it is built without a wish, which it may take. Nothing: the sides do not come
    /// in the order of a key, or `other_cost` is less.
    std::optional<Built> merge_join(const LogicalJoin& op, Built& left, const PhysicalNode& right,
                                    const WantedOrder& wanted, double other_cost);
    /// In the ascending order of the column, for any range of it. No node: it is no such scan.
    Built scan_in_order(const LogicalOp& op, ColumnId column);
    /// `right_share`: below 1, what the keys of the left side leave of the right one.
    PhysicalPtr hash_join(const LogicalJoin& op, Built left, Built right, double right_share);
    /// A way to join by a loop over one side.
    struct Loop {
        JoinKind kind = JoinKind::kInner;
        const LogicalOp* inner = nullptr;
        /// Of the join's, those that the inner side's scan looks rows up by.
        std::vector<ExprPtr> pushed{};
        double cost = 0;
    };
    PhysicalPtr nested_loop(const LogicalJoin& op, Built outer, const Loop& loop);
    /// Nothing: there is no index for it.
    std::optional<Loop> lookup(const LogicalJoin& op, JoinKind kind, const LogicalOp& inner,
                               const PhysicalNode& outer) const;
    Built distinct_keys(const LogicalJoin& op, Built right);
    Built build_aggregate(const LogicalAggregate& op);
    Built build_sort(const LogicalSort& op, const WantedOrder& wanted, const LogicalLimit* limit);
    /// `input`, sorted by `keys` unless it comes so; `limit` is what is taken of it.
    Built build_sorted(const LogicalOp& input, const std::vector<SortKey>& keys, WantedOrder wanted,
                       const LogicalLimit* limit);
    Built build_limit(const LogicalLimit& op, const WantedOrder& wanted);
    Built build_distinct(const LogicalDistinct& op, const WantedOrder& wanted);
    bool comes_in_groups(const LogicalDistinct& op,
                         const std::vector<WantedOrder::Key>& order) const;
    Built build_set_operation(const LogicalSetOperation& op);
    Built build_set_function(const LogicalSetFunction& op);
    /// Over each row of `input`; null: once.
    PhysicalPtr set_functions(const LogicalSetFunction& op, PhysicalPtr input, double rows);
    /// Whether the right side of a lateral join can take the left one's rows many at a time.
    static bool takes_batches(const LogicalOp& op);
    /// Such a join, as one pipeline.
    PhysicalPtr stack_on(PhysicalPtr left, const LogicalOp& op);
    PhysicalPtr filtered(PhysicalPtr input, const std::vector<ExprPtr>& conditions);
    Built build_values(const LogicalValues& op);
    bool is_constant(const LogicalOp& plan) const;
    bool only_reads();
    Built build_cte(const LogicalCte& op, const WantedOrder& wanted);
    Built build_cte_scan(const LogicalCteScan& op);
    Built build_recursive(const LogicalRecursive& op);
    Built build_window(const LogicalWindow& op);
    Built build_lock_rows(const LogicalLockRows& op, const WantedOrder& wanted);
    PhysicalPtr build_insert(const LogicalInsert& op);
    PhysicalPtr build_update(const LogicalUpdate& op);
    PhysicalPtr build_delete(const LogicalDelete& op);
    PhysicalPtr build_commands(const LogicalCommands& op);
    PhysicalPtr build_merge(const LogicalMerge& op);
    /// `table`: the statement's own, or a partition or descendant of it.
    void fill_conflict(const LogicalInsert& op, const LogicalInsert& table, PhysicalInsert& node);
    std::unique_ptr<PhysicalMerge> merge_into(const LogicalMerge& op, const LogicalMerge& table,
                                              const Slots& slots);
    PhysicalRoute build_route(const Route& route, const LogicalModify& op);
    void fill_modify(const LogicalModify& op, PhysicalModify& node, const Slots& returning_slots);

    ExprPtr resolve(const Expr& expr, const Slots& slots);
    std::vector<ExprPtr> resolve_all(const std::vector<ExprPtr>& exprs, const Slots& slots);
    ExprPtr resolve_subquery(const Expr& expr, const Slots& slots);
    PhysicalRowMark resolve_mark(const RowMark& mark, const Slots& slots);
    /// Gives each column in `ids` a correlation parameter while `build_inner` runs.
    std::vector<Correlation> correlate(const std::set<ColumnId>& ids, const Slots& outer,
                                       const std::function<void()>& build_inner);

    const Estimator& estimator_;
    PlanMethods methods_;
    std::map<ColumnId, std::uint32_t> outer_parameters_;
    std::set<std::uint32_t> varying_ctes_;  // WITH queries whose rows differ from run to run
    std::map<const Route*, std::shared_ptr<const PhysicalRoute>> routes_;
    std::uint32_t next_correlation_ = 0, subqueries_ = 0;
    const LogicalOp* root_ = nullptr;
    std::optional<bool> is_repeatable_;  // of that, once it is known
    bool read_only_ = true;
};

template <class Columns>
void add_columns(const Columns& columns, PhysicalNode& node) {
    for (const auto& column : columns) {
        node.columns.push_back(column.id);
        node.types.push_back(column.type);
    }
}

/// An index (or the table's own key) matched to the conditions of a scan.
struct AccessPath {
    const IndexDescriptor* index = nullptr;
    bool is_table_key = false;
    IndexRange range;  // expressions over columns of other relations: not yet resolved
    std::shared_ptr<BitmapSearch> search;  // in the place of both; the same
    std::vector<std::size_t> consumed;     // conditions the range stands for, by position
    double seeks = 1;
    double selectivity = 1;
    bool unique_lookup = false;
    bool by_place = false;  // see PhysicalScan
    std::vector<WantedOrder::Key> order;
};

/// Every usable path, the full scan in key order among them.
std::vector<AccessPath> access_paths(const LogicalScan& scan,
                                     const std::vector<ExprPtr>& conditions,
                                     const Estimator& estimator);

}  // namespace aerolith
