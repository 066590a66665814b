// Nested loops with either side as the outer one. The join's conditions become the goal of the inner
// side, which passes them down to its scans. So any table of a join tree can drive the whole tree.
#include <cmath>

#include "planner/logical/filtered_scan.h"
#include "planner/physical/builder.h"
#include "planner/physical/goal_translation.h"
#include "planner/physical/join_inputs.h"
#include "planner/physical/remote_rows.h"
#include "planner/physical/scan_costs.h"
#include "planner/rules/condition_order.h"
#include "types/vector.h"

namespace aerolith {
namespace {

/// The cost of each key, and of each short scan, in a batched remote call.
constexpr double kRemoteRowCost = 3, kRemoteScanCost = 10;
/// The cost of starting the inner side for one outer row.
constexpr double kLoopCost = 0.3;
/// The cost of testing a pair of rows with an operator other than a comparison.
constexpr double kComplexPairCost = 0.2;
/// If the outer side is underestimated, an inner side that is more than a scan runs too often. One run of such an inner
/// side must therefore cost at most this fraction of computing it in full.
constexpr double kMaxComplexInnerShare = 0.25;
/// The cost of an aggregate assumes full batches, and omits creating its hash table for each run.
constexpr double kAggregateRerunFactor = 4;
/// When all rows are read, a loop is kept for its order only up to this multiple of the lowest cost.
constexpr double kMaxCostOfOrder = 1.2;

bool is_table_scan(const LogicalOp& op) {
    const LogicalKind kind = below_filters(op).kind;
    return kind == LogicalKind::kScan || kind == LogicalKind::kVirtualScan;
}

/// Users rely on a nested loop to keep the ORDER BY of a subquery, although SQL does not promise it.
bool has_sort(const LogicalOp& op) {
    return contains_operator(op, {LogicalKind::kSort});
}

bool ends_at_first_match(JoinKind kind) {
    return kind == JoinKind::kSemi || kind == JoinKind::kAnti;
}

double pair_cost(const LogicalJoin& op) {
    const bool is_simple = std::ranges::all_of(op.conditions, [](const ExprPtr& condition) {
        const OperatorSpec* spec = called_operator(*condition);
        return spec && spec->kind >= OperatorSpec::Kind::kEqual &&
               spec->kind <= OperatorSpec::Kind::kGreaterEqual;
    });
    return is_simple ? PhysicalJoin::kPairCost : kComplexPairCost;
}

/// One way to run the inner side.
struct InnerSide {
    const LogicalOp* op = nullptr;
    const PlanPath* path = nullptr;
    JoinKind kind = JoinKind::kInner;
    /// The join's conditions that `path` applies.
    ConditionList pushed = {};
    /// For a reversed semi join: the keys on which the outer side must be deduplicated.
    std::vector<const Expr*> distinct_keys = {};
    /// The outer side is sorted by `distinct_keys`, so removing duplicates preserves its order.
    bool has_sorted_keys = false;
    /// Computes the side once, for a hash join; null if the loop cannot switch to one.
    const PlanPath* whole = nullptr;
    std::optional<bool> memoizes = {};  ///< see JoinInputs

    double fraction() const { return ends_at_first_match(kind) ? 1 / path->rows : 1; }
};

/// Returns whether outer rows repeat their parameters so often that caching the results pays.
bool should_memoize(const InnerSide& inner, const std::vector<Correlation>& correlations,
                    const PhysicalNode& outer, const PathSearch& search) {
    constexpr double kMinOuterRows = 16, kMinRowsPerKey = 2;
    if (correlations.empty() || ends_at_first_match(inner.kind) || !is_repeatable(*inner.op))
        return false;
    if (inner.memoizes) return *inner.memoizes;
    if (outer.rows < kMinOuterRows || inner.path->remote_scans > 0) return false;
    double keys = 1;
    for (const Correlation& correlation : correlations) {
        const std::uint32_t slot = correlation.outer->column();
        const ExprPtr column = make_column(outer.columns[slot], outer.types[slot]);
        if (!search.estimator.has_statistics(*column)) return false;
        keys *= search.estimator.distinct(*column, outer.rows);
    }
    return keys * kMinRowsPerKey <= outer.rows && search.methods.is_enabled("enable_memoize");
}

/// Two paths of one operator can differ in columns that are never read. Missing ones are filled with NULL.
PhysicalPtr with_columns_of(const PhysicalNode& model, PhysicalPtr input,
                            PhysicalBuilder& builder) {
    auto project = std::make_unique<PhysicalProject>();
    project->columns = model.columns;
    for (std::size_t i = 0; i < model.columns.size(); ++i)
        project->exprs.push_back(
            slot_of(input->columns, model.columns[i]) == kNoSlot
                ? make_constant(Value::null(model.types[i]))
                : builder.resolve(*make_column(model.columns[i], model.types[i]), input->columns));
    return finish(std::move(project), std::move(input));
}

/// Lets the loop switch to a hash join when the outer side has so many more rows than estimated that
/// the loop would cost more.
void add_fallback(const LogicalJoin& op, const InnerSide& inner, PathSearch& search,
                  PhysicalNestedLoopJoin& loop, PhysicalBuilder& builder) {
    constexpr double kMinLoops = 64, kMinExcess = 2, kHashedRowCost = 0.02;
    const PhysicalNode& outer = loop.child(0);
    const double break_even = (inner.whole->total_cost + inner.whole->rows * kHashedRowCost) /
                              (kLoopCost + inner.path->cost_at(inner.fraction()));
    const double max_loops = std::max({break_even, outer.rows * kMinExcess, kMinLoops});
    PhysicalPtr fallback = builder.as_fallback([&] {
        auto remaining = std::make_unique<PhysicalCteScan>();
        remaining->cte = PhysicalNestedLoopJoin::kRemainingRows;
        remaining->alias = "remaining rows";
        remaining->columns = outer.columns;
        remaining->types = outer.types;
        for (std::uint32_t i = 0; i < outer.types.size(); ++i) remaining->output.push_back(i);
        remaining->rows = max_loops * kMinExcess;
        PhysicalPtr left = finish(std::move(remaining)), right = inner.whole->build(builder, 1);
        if (inner.op == &op.child(0)) std::swap(left, right);
        const bool swaps = op.join == JoinKind::kInner && left->rows < right->rows;
        return with_columns_of(
            loop, plain_hash_join(op, std::move(left), std::move(right), swaps, search, builder),
            builder);
    });
    if (!fallback) return;
    loop.children.push_back(std::move(fallback));
    loop.max_loops = static_cast<std::uint64_t>(std::min(max_loops, 1e18));
}

std::unique_ptr<PhysicalNestedLoopJoin> loop_node(const LogicalJoin& op, PhysicalPtr outer,
                                                  const InnerSide& inner, double rows,
                                                  const PathSearch& search,
                                                  PhysicalBuilder& builder) {
    if (!inner.distinct_keys.empty()) {
        auto distinct = std::make_unique<PhysicalDistinct>();
        distinct->keys = builder.resolve_all(inner.distinct_keys, outer->columns);
        distinct->sorted = inner.has_sorted_keys;
        distinct->rows = outer->rows;
        outer = finish(std::move(distinct), std::move(outer));
    }
    auto join = std::make_unique<PhysicalNestedLoopJoin>();
    join->join = inner.kind;
    std::set<ColumnId> read = free_columns(*inner.op);
    for (const Expr* condition : inner.pushed) collect_columns(*condition, read);
    PhysicalPtr right;
    const bool is_rerun = op.lateral || !inner.pushed.empty();
    join->correlations = builder.correlate(read, outer->columns, [&] {
        right = inner.path->build(builder, is_rerun ? inner.fraction() : 1);
    });
    join->memoizes = should_memoize(inner, join->correlations, *outer, search);
    const std::vector<ColumnId> both = both_sides(*outer, *right);
    for (const ExprPtr& condition : op.conditions)
        if (std::ranges::count(inner.pushed, condition.get()) == 0)
            join->conditions.push_back(builder.resolve(*condition, both));
    join->is_repeatable =
        is_repeatable(*inner.op) && std::ranges::all_of(op.conditions, [](const ExprPtr& each) {
            return is_repeatable(*each);
        });
    join->rows = rows;
    return finish(std::move(join), std::move(outer), std::move(right));
}

/// Offers the loops that have one given side of the join as their outer side.
class LoopFinder {
  public:
    LoopFinder(const JoinInputs& join, std::size_t outer_side, JoinKind kind, PathSet& set)
        : join_(join),
          search_(join.search),
          set_(set),
          inner_side_(1 - outer_side),
          inner_{&join.op.child(inner_side_), nullptr, kind},
          order_(join.order_of(outer_side)),
          outers_(join.paths(outer_side, order_, join.goal.stops_early)) {
        inner_.memoizes = join.memoizes;
        if (join.op.join == JoinKind::kSemi && outer_side == 1)
            for (const EquiCondition& equi : join.equalities)
                inner_.distinct_keys.push_back(equi.right);
    }

    void offer_lateral() {
        InnerSide inner = inner_;
        const PathSet& paths = join_.paths(inner_side_, {}, ends_at_first_match(inner.kind));
        inner.path = paths.cheapest();
        inner.path = paths.cheapest(inner.fraction());
        for (const PlanPath* outer : outers_) offer(outer, inner, 0, rerun_cost(*outer, inner));
    }

    /// The inner side runs once, and each outer row is compared with all of its rows.
    void offer_materialized(bool only_for_order) {
        InnerSide inner = inner_;
        inner.path = &join_.cheapest(inner_side_);
        const double per_row = kLoopCost + inner.path->rows * pair_cost(join_.op);
        for (const PlanPath* outer : outers_)
            if (!only_for_order || outer->sorted_keys > 0)
                offer(outer, inner, inner.path->total_cost, outer->rows * per_row);
    }

    /// The inner side runs for each outer row, and finds the matching rows through an index. Returns
    /// false if there is no such index.
    bool offer_parameterized() {
        const bool is_scan = is_table_scan(*inner_.op);
        if (!is_scan && !may_rerun_complex_inner()) return false;
        InnerSide inner = inner_;
        for (const ExprPtr& condition : join_.op.conditions) {
            const std::set<ColumnId>& own = join_.columns[inner_side_];
            // A scan evaluates these after its own conditions, which may hide rows.
            if (is_repeatable(*condition) &&
                (is_scan || (search_.methods.hides_rows ? is_harmless(*condition)
                                                        : is_leakproof(*condition, own))))
                inner.pushed.push_back(condition.get());
        }
        if (inner.pushed.empty()) return false;
        PathGoal goal{.conditions = join_.conditions[inner_side_],
                      .stops_early = ends_at_first_match(inner.kind)};
        goal.conditions.insert(goal.conditions.end(), inner.pushed.begin(), inner.pushed.end());
        const PathSet& paths = search_.paths(*inner.op, goal);
        inner.path = paths.cheapest();
        const double whole = join_.cheapest(inner_side_).total_cost;
        if (!inner.path->is_parameterized ||
            (!is_scan && inner.path->total_cost > whole * kMaxComplexInnerShare))
            return false;
        if (!join_.equalities.empty() && inner.distinct_keys.empty() &&
            (join_.methods & Hint::kHashJoin) &&
            inner.pushed.size() == join_.op.conditions.size() &&
            !has_sort(join_.op.child(1 - inner_side_)))
            inner.whole = &join_.cheapest(inner_side_);
        const double factor =
            contains_operator(*inner.op, {LogicalKind::kAggregate}) ? kAggregateRerunFactor : 1;
        for (const PlanPath* outer : outers_)
            offer(outer, inner, 0, rerun_cost(*outer, inner) * factor);
        return true;
    }

  private:
    bool may_rerun_complex_inner() const {
        // A side that an outer loop already drives gets no second set of parameters. That keeps the
        // number of goals quadratic in the number of joins.
        if (!join_.conditions[inner_side_].empty() || search_.is_over_budget()) return false;
        const double min_cost = outers_.cheapest()->rows * kLookupCost;
        return (join_.goal.stops_early || min_cost < join_.cheapest(inner_side_).total_cost) &&
               is_repeatable(*inner_.op);
    }

    static double rerun_cost(const PlanPath& outer, const InnerSide& inner) {
        const PlanPath& path = *inner.path;
        // The reads of a chunk of outer rows travel together: first the index entries, then the rows. In the inner
        // side of another loop, they travel with those of that loop.
        const double calls = outer.is_parameterized ? 0
                                                    : (path.is_key_lookup ? 1 : 2) *
                                                          std::ceil(outer.rows / kVectorSize);
        const double remote = outer.rows * (path.is_key_lookup ? kRemoteRowCost : kRemoteScanCost) +
                              calls * kRemoteCallCost;
        return outer.rows * (kLoopCost + path.cost_at(inner.fraction())) +
               remote * path.remote_scans;
    }

    void offer(const PlanPath* outer, InnerSide inner, double startup_cost, double cost) {
        inner.has_sorted_keys = inner.distinct_keys.size() == 1 && outer->sorted_keys > 0 &&
                                same_expr(*order_[0].expr, *inner.distinct_keys[0]);
        PathProperties path =
            outer->plus(startup_cost + cost + join_.rows * PhysicalJoin::kPairCost);
        path.rows = join_.rows;
        path.startup_cost += startup_cost;
        // The first row needs at least one start of the inner side.
        if (join_.goal.stops_early && !inner.pushed.empty())
            path.startup_cost =
                std::min(path.total_cost, path.startup_cost + inner.path->startup_cost);
        path.is_key_lookup = false;
        path.remote_scans += inner.path->remote_scans;
        if (inner.pushed.empty()) path.is_parameterized |= inner.path->is_parameterized;
        if (!inner.distinct_keys.empty()) path.sorted_keys = inner.has_sorted_keys;
        const PlanPath* rival = set_.cheapest();
        if (rival && !join_.goal.stops_early &&
            path.total_cost > rival->total_cost * kMaxCostOfOrder)
            return;
        search_.offer(set_, path,
                      [&op = join_.op, &search = search_, outer, inner, rows = path.rows](
                          PhysicalBuilder& builder, double fraction) -> PhysicalPtr {
                          auto loop = loop_node(op, outer->build(builder, fraction), inner, rows,
                                                search, builder);
                          if (inner.whole && fraction >= 1 && outer->sorted_keys == 0 &&
                              !outer->is_key_lookup && !builder.has_outer_parameters())
                              add_fallback(op, inner, search, *loop, builder);
                          return loop;
                      });
    }

    const JoinInputs& join_;
    PathSearch& search_;
    PathSet& set_;
    const std::size_t inner_side_;
    InnerSide inner_;
    const SortOrder order_;
    const PathSet& outers_;
};

/// A lateral function that takes many rows at a time needs no loop.
void offer_batched_function(const JoinInputs& join, PathSet& set) {
    const LogicalJoin& op = join.op;
    for (const PlanPath* left : join.paths(0, join.order_of(0), join.goal.stops_early)) {
        PathProperties path = left->plus(join.rows * PhysicalSetFunction::kRowCost);
        path.rows = join.rows;
        join.search.offer(set, path, [&op, left](PhysicalBuilder& builder, double fraction) {
            return builder.filtered(builder.stack_on(left->build(builder, fraction), op.child(1)),
                                    op.conditions);
        });
    }
}

}  // namespace

void offer_nested_loops(const JoinInputs& join, PathSet& set) {
    const LogicalJoin& op = join.op;
    if (op.lateral && op.join == JoinKind::kInner && PhysicalBuilder::takes_batches(op.child(1)))
        return offer_batched_function(join, set);
    if (op.lateral) return LoopFinder(join, 0, op.join, set).offer_lateral();

    const bool has_rival = set.cheapest() != nullptr;
    if (has_rival && !(join.methods & Hint::kNestLoop)) return;
    // The sides of a semi join can be swapped if the right side is deduplicated on the join keys.
    const bool is_reversible =
        op.join == JoinKind::kInner || (op.join == JoinKind::kSemi && !op.conditions.empty() &&
                                        join.equalities.size() == op.conditions.size());
    const auto offer_from = [&](std::size_t outer_side, JoinKind kind) {
        if (is_reversible && join.outer_side.value_or(outer_side) != outer_side) return;
        // No loop costs less than its outer side.
        if (const PlanPath* best = set.cheapest();
            best && !join.goal.stops_early &&
            best->total_cost * kMaxCostOfOrder < join.cheapest(outer_side).total_cost)
            return;
        LoopFinder finder(join, outer_side, kind, set);
        const bool has_index = finder.offer_parameterized();
        const bool is_needed =
            (outer_side == 0 || join.outer_side == 1 || (join.has_method_hint && !is_reversible)) &&
            (!has_rival || (!join.allows(Hint::kHashJoin) && !has_index));
        if (is_needed || (join.goal.stops_early && !join.goal.order.empty()))
            finder.offer_materialized(!is_needed);
    };
    if (op.join == JoinKind::kRight) return offer_from(1, JoinKind::kLeft);
    offer_from(0, op.join);
    if (is_reversible) offer_from(1, JoinKind::kInner);
}

}  // namespace aerolith
