// The FROM item one_row(a, b, ...): a row with a column for each argument.
#include <fmt/ranges.h>

#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "session/feature.h"

namespace aerolith {
namespace {

Result<LogicalPtr> bind_one_row(BindContext& context, const ast::TableRef& ref, Scope& scope) {
    const auto& call = ref.as<ast::FunctionRef>().functions.front().call->as<ast::FunctionCall>();
    std::vector<ProjectItem> columns;
    TableRecord written;
    for (const ast::FunctionArgument& argument : call.arguments) {
        ExprPtr value = TRY(bind_expr(context, *argument.value, scope, ExprPlace::kFunctionInFrom));
        value = TRY(context.coercer.resolve_unknown(std::move(value)));
        written.values.push_back(value->clone());
        const std::string name = fmt::format("item{}", columns.size() + 1);
        columns.push_back({context.new_output(name, value->type), std::move(value)});
    }
    return add_from_item(context, ref, std::make_unique<LogicalEmpty>(), std::move(columns),
                         std::move(written), scope);
}

void print_one_row(const ast::TableRef&, const TableRecord& table, const FromItemPrinter& printer) {
    std::vector<std::string> arguments;
    for (const ExprPtr& value : table.values) arguments.push_back(printer.value(*value, true));
    printer.out += fmt::format("one_row({})", fmt::join(arguments, ", "));
}

}  // namespace

Feature from_item_feature() {
    return {.from_items = {{.name = "one_row", .bind = bind_one_row, .print = print_one_row}}};
}

}  // namespace aerolith
