// Evaluates an ASOF join by sorting both sides together, instead of searching the right side for each left row:
//
//   l JOIN LATERAL (r WHERE r.k = l.k AND r.t <= l.t ORDER BY r.t DESC LIMIT 1)
//   => (l UNION ALL r) sorted by k and t, where each row of l takes the columns of the last row of r before it
//
// With r.t < l.t, the rows of l must precede those of r with the same t. A row of l with a NULL t must precede all of r.
#include "planner/logical/carry_forward.h"
#include "planner/logical/comparisons.h"
#include "planner/logical/make.h"
#include "planner/rules/rule.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

struct AsofJoin {
    /// Comparisons whose first operand reads the right side: the equalities, and then the inequality.
    std::vector<const Expr*> comparisons;
    std::vector<ExprPtr> right_conditions;
    LogicalPtr* right = nullptr;
};

std::optional<AsofJoin> as_asof_join(LogicalOp& op) {
    using Kind = OperatorSpec::Kind;
    const auto* join = op.try_as<LogicalJoin>();
    const auto* limit = join && join->lateral && join->conditions.empty()
                            ? op.child(1).try_as<LogicalLimit>()
                            : nullptr;
    if (!limit || limit->offset || limit->with_ties || !limit->limit ||
        !same_expr(*limit->limit, *make_constant(Value::int8(1))))
        return std::nullopt;
    const auto* sort = limit->child().try_as<LogicalSort>();
    const auto* filter =
        sort && sort->keys.size() == 1 ? sort->child().try_as<LogicalFilter>() : nullptr;
    if (!filter || filter->is_barrier || !is_repeatable(op) || !free_columns(op).empty() ||
        !free_columns(filter->child()).empty())
        return std::nullopt;
    const std::set<ColumnId> left = output_column_set(op.child(0)),
                             right = output_column_set(filter->child());
    AsofJoin found{.right = &op.child(1).child().child().children[0]};
    const Expr* nearest = nullptr;
    for (const ExprPtr& condition : filter->conditions) {
        if (!reads_any_of(*condition, left)) {
            found.right_conditions.push_back(condition->clone());
            continue;
        }
        const OperatorSpec* compares = called_operator(*condition);
        if (!compares || compares->oid >= kFirstUserOid || compares->left != compares->right ||
            contains_kind(*condition, ExprKind::kSubquery) ||
            !reads_only(*condition->children[0], right) ||
            !reads_only(*condition->children[1], left) ||
            !type_info(condition->children[0]->type.oid).encode_key)
            return std::nullopt;
        const Kind kind = sort->keys[0].descending ? compares->kind : mirrored(compares->kind);
        if (kind == Kind::kEqual)
            found.comparisons.push_back(condition.get());
        else if (!nearest && (kind == Kind::kLess || kind == Kind::kLessEqual) &&
                 same_expr(*condition->children[0], *sort->keys[0].expr))
            nearest = condition.get();
        else
            return std::nullopt;
    }
    if (!nearest) return std::nullopt;
    found.comparisons.push_back(nearest);
    return found;
}

/// Returns whether one search of an index finds the match.
bool has_asof_index(const AsofJoin& join) {
    const auto* scan = (*join.right)->try_as<LogicalScan>();
    if (!scan) return false;
    std::vector<std::int16_t> wanted;
    for (const Expr* comparison : join.comparisons) {
        const Expr& operand = strip_relabels(*comparison->children[0]);
        if (operand.kind != ExprKind::kColumn) return false;
        wanted.push_back(
            std::ranges::find(scan->columns, operand.column(), &ScanColumn::id)->number);
    }
    return std::ranges::any_of(scan->table->indexes, [&](const IndexDescriptor& index) {
        std::vector<std::int16_t> leading;
        for (const IndexColumn& column : index.columns)
            if (leading.size() < wanted.size()) leading.push_back(column.number);
        return index.valid && !index.predicate && std::ranges::is_permutation(leading, wanted) &&
               leading.back() == wanted.back();
    });
}

LogicalPtr merged_asof_join(LogicalJoin& join, AsofJoin& asof, RuleContext& context) {
    const NewColumn new_column = [&](Type type) { return context.new_column(type); };
    const std::vector<OutputColumn> columns[] = {typed_output_columns(join.child(0)),
                                                 typed_output_columns(**asof.right)};
    for (const Expr* comparison : asof.comparisons)
        asof.right_conditions.push_back(
            make_predicate(ExprKind::kIsNotNull, comparison->children[0]->clone()));
    LogicalPtr sides[] = {std::move(join.children[0]),
                          filter_above(std::move(*asof.right), std::move(asof.right_conditions))};
    // The columns are the operands, a marker of the right rows, and the columns of both sides.
    auto both = std::make_unique<LogicalSetOperation>();
    both->all = true;
    for (std::size_t side = 0; side < 2; ++side) {
        std::vector<ProjectItem> items;
        const auto add = [&](ExprPtr value) {
            if (side == 0) both->columns.push_back(new_column(value->type));
            items.push_back({new_column(value->type), std::move(value)});
        };
        for (const Expr* comparison : asof.comparisons)
            add(comparison->children[1 - side]->clone());
        add(make_constant(side == 1 ? Value::boolean(true) : Value::null({type_oid::kBool})));
        for (std::size_t owner = 0; owner < 2; ++owner)
            for (const OutputColumn& column : columns[owner])
                add(owner == side ? make_column(column) : make_constant(Value::null(column.type)));
        both->inputs.push_back(output_columns(
            *both->children.emplace_back(project_above(std::move(sides[side]), std::move(items)))));
    }
    const std::vector<OutputColumn> united = both->columns;
    const std::size_t operands = asof.comparisons.size();
    const OutputColumn& is_right = united[operands];
    using Kind = OperatorSpec::Kind;
    const Kind kind = asof.comparisons.back()->call().op->kind;
    WindowSpecification window;
    for (std::size_t i = 0; i + 1 < operands; ++i)
        window.partition.push_back(make_column(united[i]));
    window.order.push_back({make_column(united[operands - 1]),
                            kind == Kind::kGreater || kind == Kind::kGreaterEqual, true});
    window.order.push_back(
        {make_column(is_right), false, kind == Kind::kLess || kind == Kind::kGreater});
    std::vector<ExprPtr> values = expr_list(make_column(is_right));
    for (const OutputColumn& column : std::span(united).last(columns[1].size()))
        values.push_back(make_column(column));
    LogicalPtr plan = std::move(both);
    const std::vector<OutputColumn> carried =
        carry_forward(plan, window, make_column(is_right), std::move(values), new_column);
    std::vector<ExprPtr> kept = expr_list(make_predicate(ExprKind::kIsNull, make_column(is_right)));
    if (join.join == JoinKind::kInner)
        kept.push_back(make_predicate(ExprKind::kIsNotNull, make_column(carried[0])));
    std::vector<ProjectItem> items;
    for (std::size_t i = 0; i < columns[0].size(); ++i)
        items.push_back({columns[0][i], make_column(united[operands + 1 + i])});
    for (std::size_t i = 0; i < columns[1].size(); ++i)
        items.push_back({columns[1][i], make_column(carried[1 + i])});
    return project_above(filter_above(std::move(plan), std::move(kept)), std::move(items));
}

/// `above` is the filter on top of `plan`, if there is one.
void merge_asof_joins_in(LogicalPtr& plan, LogicalFilter* above, RuleContext& context) {
    // A sort of a row costs about a tenth of an index search.
    constexpr double kSortedRowsPerSearch = 10, kMinSearches = 4;
    for (LogicalPtr& child : plan->children)
        merge_asof_joins_in(
            child, plan->kind == LogicalKind::kFilter ? &plan->as<LogicalFilter>() : nullptr,
            context);
    std::optional<AsofJoin> asof = as_asof_join(*plan);
    if (!asof) return;
    // No condition can be pushed through the merge later.
    if (above && !above->is_barrier) {
        const std::set<ColumnId> left = output_column_set(plan->child(0));
        std::vector<ExprPtr> early;
        for (const ExprPtr& condition : above->conditions)
            if (reads_only(*condition, left) && !is_volatile(*condition) &&
                !contains_kind(*condition, ExprKind::kSubquery))
                early.push_back(condition->clone());
        if (!early.empty())
            plan->children[0] = filter_above(std::move(plan->children[0]), std::move(early));
    }
    const Estimator estimator = context.estimator_for(*plan);
    const double searches = estimator.rows(plan->child(0));
    if (has_asof_index(*asof) &&
        searches * kSortedRowsPerSearch < std::max(estimator.rows(**asof->right), kMinSearches))
        return;
    plan = merged_asof_join(plan->as<LogicalJoin>(), *asof, context);
}

}  // namespace

void merge_asof_joins(LogicalPtr& root, RuleContext& context) {
    merge_asof_joins_in(root, nullptr, context);
}

}  // namespace aerolith
