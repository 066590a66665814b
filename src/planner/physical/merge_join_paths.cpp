#include "planner/logical/filtered_scan.h"
#include "planner/physical/builder.h"
#include "planner/physical/join_inputs.h"
#include "planner/physical/operator_paths.h"
#include "planner/physical/partition.h"

namespace aerolith {
namespace {

/// The cost of spilling a hash join row to a partition and reading it back.
constexpr double kSpilledRowCost = 0.15;
/// A merge reads whole chunks, however few rows are wanted.
constexpr double kMergeStartupCost = 20;

ExprPtr bound_parameter(std::uint32_t parameter, Type type) {
    return make_expr(ExprKind::kParameter, type, {}, -1, ParameterRef{parameter});
}

/// Returns whether the operator is a scan that can run once for each chunk of the left side.
bool is_plain_scan(const LogicalOp& op) {
    if (below_filters(op).kind != LogicalKind::kScan) return false;
    const bool has_subquery = std::ranges::any_of(filter_conditions(op).all, [](const Expr* each) {
        return contains_kind(*each, ExprKind::kSubquery);
    });
    return !has_subquery && is_repeatable(op);
}

bool hash_table_spills(const JoinInputs& join) {
    EvalContext& eval = join.search.methods.eval;
    const double rows = join.cheapest(1).rows;
    if (rows <= kVectorSize || eval.other_nodes() > 0) return false;
    std::vector<Type> types;
    for (const OutputColumn& column : typed_output_columns(join.op.child(1)))
        types.push_back(column.type);
    return !fits_hash(rows, types, eval);
}

PhysicalPtr merge_join_node(const LogicalJoin& op, const EquiCondition& key, PhysicalPtr left,
                            PhysicalPtr right, double rows, PhysicalBuilder& builder) {
    auto join = std::make_unique<PhysicalMergeJoin>();
    join->join = op.join;
    join->left_key = slot_of(left->columns, key.left->column());
    join->right_key = slot_of(right->columns, key.right->column());
    join->key_type = key.type;
    join->first_key = builder.new_parameter();
    join->last_key = builder.new_parameter();
    IndexRange& range = static_cast<PhysicalScan&>(*right).range;
    range.low = bound_parameter(join->first_key, key.left->type);
    range.high = bound_parameter(join->last_key, key.left->type);
    range.next_not_null = true;
    for (const ExprPtr& other : op.conditions)
        if (other.get() != key.condition)
            join->conditions.push_back(builder.resolve(*other, both_sides(*left, *right)));
    join->rows = rows;
    return finish(std::move(join), std::move(left), std::move(right));
}

}  // namespace

/// A merge join is considered where a hash table would not fit and no other node could take its
/// partitions, and where it saves a sort. Elsewhere runtime filters make the hash join as fast.
void offer_merge_joins(const JoinInputs& join, PathSet& set) {
    if (join.equalities.empty() || !is_plain_scan(join.op.child(1))) return;
    const bool spills = hash_table_spills(join);
    const SortOrder wanted = join.op.join == JoinKind::kInner ? join.order_of(0) : SortOrder();
    for (const EquiCondition& equi : join.equalities) {
        if (equi.left->kind != ExprKind::kColumn || equi.right->kind != ExprKind::kColumn ||
            (equi.left->type.oid != equi.right->type.oid && equi.type != type_oid::kInt8))
            continue;
        // An inner join returns no NULL key, wherever it would sort.
        const bool is_wanted =
            !wanted.empty() && !wanted[0].descending && same_expr(*wanted[0].expr, *equi.left);
        if (!spills && !is_wanted && join.allows(Hint::kHashJoin)) continue;
        const PlanPath* left = join.paths(0, {{equi.left}}).cheapest(1, 1);
        const PlanPath* right = join.paths(1, {{equi.right}}).cheapest(1, 1);
        const bool is_demanded = join.has_method_hint && join.methods == Hint::kMergeJoin;
        if (!left && is_demanded)
            left = sorted_paths(join.op.child(0), {{{equi.left}}, join.conditions[0]}, join.search)
                       .cheapest();
        if (!left || !right || !right->has_open_range || (right->remote_scans > 0 && !is_demanded))
            continue;

        const double input_rows = left->rows + right->rows;
        PathProperties path = left->plus(kMergeStartupCost + right->total_cost +
                                         input_rows * PhysicalMergeJoin::kRowCost +
                                         join.rows * PhysicalJoin::kPairCost);
        // The cost of a hash join does not include spilling, so credit the merge join with it instead.
        if (spills) path.total_cost = std::max(0.0, path.total_cost - input_rows * kSpilledRowCost);
        path.rows = join.rows;
        path.startup_cost = std::min(path.total_cost, left->startup_cost + kMergeStartupCost);
        path.sorted_keys = is_wanted;
        path.is_key_lookup = false;
        join.search.offer(set, path,
                          [&op = join.op, equi, left, right, rows = join.rows](
                              PhysicalBuilder& builder, double fraction) {
                              PhysicalPtr outer = left->build(builder, fraction);
                              return merge_join_node(op, equi, std::move(outer),
                                                     right->build(builder, 1), rows, builder);
                          });
    }
}

}  // namespace aerolith
