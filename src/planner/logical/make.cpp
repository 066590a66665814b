#include "planner/logical/make.h"

#include "functions/registry.h"

namespace aerolith {

std::vector<ProjectItem> pass_through(const std::vector<OutputColumn>& columns) {
    std::vector<ProjectItem> items;
    for (const OutputColumn& column : columns) items.push_back(pass_through(column));
    return items;
}

ExprPtr make_connective(ExprKind kind, std::vector<ExprPtr> parts, int location) {
    if (parts.size() == 1) return std::move(parts.front());
    return make_expr(kind, {type_oid::kBool}, std::move(parts), location);
}

ExprPtr make_oid_constant(Oid oid) {
    return make_constant(Value::of({type_oid::kOid}, static_cast<std::int32_t>(oid)));
}

std::vector<Oid> type_oids_of(std::span<const ExprPtr> exprs) {
    std::vector<Oid> types;
    types.reserve(exprs.size());
    for (const ExprPtr& expr : exprs) types.push_back(expr->type.oid);
    return types;
}

ExprPtr make_comparison(const OperatorSpec& op, ExprPtr left, ExprPtr right) {
    return make_function_call({Registry::instance().scalar(op.function), &op}, {type_oid::kBool},
                              expr_list(std::move(left), std::move(right)));
}

ExprPtr make_comparison(std::string_view name, ExprPtr left, ExprPtr right) {
    const auto* op = Registry::instance().find_operator(name, left->type.oid, right->type.oid);
    ASSERT(op);
    return make_comparison(*op, std::move(left), std::move(right));
}

LogicalPtr filter_above(LogicalPtr input, std::vector<ExprPtr> conditions) {
    auto filter = make_above<LogicalFilter>(std::move(input));
    filter->conditions = std::move(conditions);
    return filter;
}

LogicalPtr filter_by(LogicalPtr input, ExprPtr condition) {
    auto filter = make_above<LogicalFilter>(std::move(input));
    split_conjunction(std::move(condition), filter->conditions);
    return filter;
}

LogicalPtr project_above(LogicalPtr input, std::vector<ProjectItem> items) {
    auto project = make_above<LogicalProject>(std::move(input));
    project->items = std::move(items);
    return project;
}

LogicalPtr with_column(LogicalPtr input, ProjectItem added) {
    std::vector<ProjectItem> items = pass_through(typed_output_columns(*input));
    items.push_back(std::move(added));
    return project_above(std::move(input), std::move(items));
}

LogicalPtr make_join(JoinKind kind, LogicalPtr left, LogicalPtr right,
                     std::vector<ExprPtr> conditions) {
    auto join = make_above<LogicalJoin>(std::move(left), std::move(right));
    join->join = kind;
    join->conditions = std::move(conditions);
    return join;
}

}  // namespace aerolith
