#include "planner/bind/from/changed_rows.h"

#include "functions/registry.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "planner/logical/make.h"

namespace aerolith {
namespace {

constexpr std::string_view kChangedRowsMethod = "aerolith_changed_rows";

}  // namespace

bool reads_changed_rows(const ast::RelationRef& ref) {
    return ref.sample && !ref.sample->method.qualified() &&
           ref.sample->method.base() == kChangedRowsMethod && ref.sample->arguments.size() == 1 &&
           !ref.sample->repeatable && !ref.only;
}

Result<RelationPtr> find_changed_table(BindContext& context, const ast::RelationRef& ref) {
    if (context.symbols.is_active() || context.recorder.is_on())
        return not_supported("reading changed rows in a stored definition");
    const auto [table, system] = TRY(context.names.find_source(ref.name));
    if (table && table->kind == RelationKind::kTable && !table->temporary) return table;
    return error(SqlState::kWrongObjectType, "cannot watch \"{}\": it is not a table",
                 ref.name.name);
}

Result<SetFunctionItem> bind_changed_rows_call(BindContext& context, const ast::RelationRef& ref,
                                               Oid table) {
    SetFunctionItem call;
    call.function = Registry::instance().sets(kChangedRowsMethod).front();
    call.is_defined = true;
    call.arguments.push_back(make_oid_constant(table));
    ExprPtr handle =
        TRY(bind_expr(context, *ref.sample->arguments[0], Scope(), ExprPlace::kFunctionInFrom));
    call.arguments.push_back(TRY(
        context.coercer.coerce(std::move(handle), {type_oid::kText}, CastContext::kAssignment)));
    return call;
}

std::span<const std::pair<std::string_view, Oid>> changed_row_columns() {
    static constexpr std::pair<std::string_view, Oid> kColumns[] = {
        {"tableoid", type_oid::kOid}, {kChangeNumberColumn, type_oid::kInt4}};
    return kColumns;
}

}  // namespace aerolith
