#include "planner/physical/builder.h"

namespace aerolith {

PhysicalPtr PhysicalBuilder::set_functions(const LogicalSetFunction& op, PhysicalPtr input,
                                           double rows) {
    auto node = std::make_unique<PhysicalSetFunction>(input ? PlanKind::kProjectSet
                                                            : PlanKind::kSetFunction);
    const Slots slots = input ? input->columns : Slots();
    if (input) node->children.push_back(std::move(input));
    node->alias = op.alias;
    for (const SetFunctionItem& item : op.items) {
        node->items.push_back({item.function, resolve_all(item.arguments, slots),
                               item.scalar ? resolve(*item.scalar, slots) : nullptr, item.columns,
                               item.is_defined});
        add_columns(item.columns, *node);
    }
    node->ordinality = op.ordinality.has_value();
    if (op.ordinality) add_columns(std::array{*op.ordinality}, *node);
    node->rows = rows;
    return finish(std::move(node));
}

bool PhysicalBuilder::takes_batches(const LogicalOp& op) {
    bool has_volatile = false;
    for_each_expr(op, [&](const Expr& expr) { has_volatile |= is_volatile(expr); });
    if (has_volatile) return false;
    if (op.kind == LogicalKind::kProject || op.kind == LogicalKind::kFilter)
        return takes_batches(op.child());
    if (op.kind != LogicalKind::kSetFunction) return false;
    const auto& items = op.as<LogicalSetFunction>().items;
    return items.size() == 1 && items[0].function && items[0].function->spec->open_batch;
}

PhysicalPtr PhysicalBuilder::stack_on(PhysicalPtr left, const LogicalOp& op) {
    constexpr double kRowsPerCall = 10;
    const double rows = left->rows * kRowsPerCall;
    if (op.kind == LogicalKind::kSetFunction)
        return set_functions(op.as<LogicalSetFunction>(), std::move(left), rows);
    const std::size_t kept = left->columns.size();
    PhysicalPtr input = stack_on(std::move(left), op.child());
    if (op.kind == LogicalKind::kFilter)
        return filtered(std::move(input), op.as<LogicalFilter>().conditions);
    auto node = std::make_unique<PhysicalProject>();
    for (std::size_t i = 0; i < kept; ++i) {
        node->exprs.push_back(
            resolve(*make_column(input->columns[i], input->types[i]), input->columns));
        node->columns.push_back(input->columns[i]);
    }
    for (const ProjectItem& item : op.as<LogicalProject>().items) {
        node->exprs.push_back(resolve(*item.expr, input->columns));
        node->columns.push_back(item.column.id);
    }
    return finish(std::move(node), std::move(input));
}

}  // namespace aerolith
