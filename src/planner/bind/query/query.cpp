#include "planner/bind/query/query.h"

#include "common/scoped_value.h"
#include "common/stack_depth.h"
#include "parser/ast/create_table.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/rows.h"
#include "planner/bind/query/locking.h"
#include "planner/bind/query/order_limit.h"
#include "planner/bind/query/past_query.h"
#include "planner/bind/query/plain_select.h"
#include "planner/bind/query/set_operation.h"
#include "runtime/stack_depth.h"

namespace aerolith {
namespace {

Result<SelectOutput> bind_values(BindContext& context, const ast::SelectStatement& select,
                                 const Scope* outer) {
    auto values = std::make_unique<LogicalValues>();
    const Scope& scope = context.new_scope(outer);
    for (ast::ExprList row : select.values) {
        values->rows.push_back(TRY(bind_row_fields(context, row, scope, ExprPlace::kValues)));
        if (values->rows.back().size() != values->rows.front().size()) {
            return error(SqlState::kSyntaxError, "VALUES lists must all be the same length")
                .at(row.empty() ? -1 : row[0]->location);
        }
    }
    const std::size_t width = values->rows.front().size();
    for (std::size_t column = 0; column < width; ++column) {
        std::vector<const Expr*> all;
        for (auto& row : values->rows) all.push_back(row[column].get());
        Oid type = TRY(context.coercer.common_type(all, "VALUES"));
        std::int32_t typmod = all.front()->type.typmod;
        for (auto& row : values->rows) {
            if (row[column]->type != Type{type, typmod}) typmod = -1;
            row[column] =
                TRY(context.coercer.coerce_to_common(std::move(row[column]), type, "VALUES"));
        }
        values->columns.push_back(
            context.new_output(fmt::format("column{}", column + 1), {type, typmod}));
    }
    if (QueryRecord* record = context.recorder.current()) {
        for (const auto& row : values->rows) record->values.push_back(clone_all(row));
    }
    SelectOutput output{.columns = values->columns};
    output.plan = std::move(values);
    TRY(apply_order_and_limit(context, select, output, outer));
    return output;
}

/// An aggregate of an outer query is computed where the WITH queries on top of `plan` do not exist.
Status check_outer_aggregates(const LogicalOp& plan, const Scope* outer) {
    for (const LogicalOp* op = &plan; op->kind == LogicalKind::kCte; op = &op->child(1)) {
        const auto& with = op->as<LogicalCte>();
        bool is_read = false;
        const auto visit = [&](const Expr& node) {
            if (node.kind == ExprKind::kSubquery)
                is_read |= reads_cte(*node.get<SubqueryCall>().plan, {with.cte});
        };
        for (const Scope* level = outer; level; level = level->parent)
            for (const AggregateItem& item : level->inner_aggregates) walk(*item.call, visit);
        if (is_read)
            return Error(SqlState::kFeatureNotSupported,
                         "outer-level aggregate cannot use a nested CTE")
                .detail(
                    fmt::format("CTE \"{}\" is below the aggregate's semantic level.", with.name));
    }
    return {};
}

}  // namespace

Result<SelectOutput> bind_select(BindContext& context, const ast::SelectStatement& select,
                                 const Scope* outer, bool resolve_unknown,
                                 std::vector<ast::LockingClause> locks) {
    if (select.as_of && context.top.as_of_query != &select) {
        if (!locks.empty()) return not_lockable(locks.front(), "AS OF SYSTEM TIME");
        return bind_as_of_query(context, select);
    }
    FormRecorder::Query record(context.recorder, select);
    const auto depth = context.ctes.enter_query();
    const ScopedValue own_calls(context.set_calls, {});
    CommonTables::Clause with(context.ctes);
    TRY(with.bind(select.with, outer));
    SelectOutput output =
        TRY(bind_select_body(context, select, outer, resolve_unknown, std::move(locks)));
    record.close(output);
    output.plan = with.around(std::move(output.plan));
    TRY(check_outer_aggregates(*output.plan, outer));
    if (deeper_than(*output.plan, kMaxPlanDepth)) return stack_depth_exceeded();
    return output;
}

Result<SelectOutput> bind_select_body(BindContext& context, const ast::SelectStatement& select,
                                      const Scope* outer, bool resolve_unknown,
                                      std::vector<ast::LockingClause> locks) {
    TRY(check_stack_depth());
    if (select.into) {
        return error(SqlState::kSyntaxError, "SELECT ... INTO is not allowed here")
            .at(select.into->relation.location);
    }
    if (select.set_operation != ast::SetOperation::kNone) {
        if (!locks.empty()) return not_lockable(locks.front(), "UNION/INTERSECT/EXCEPT");
        return bind_set_operation(context, select, outer);
    }
    if (!select.values.empty()) return bind_values(context, select, outer);
    return bind_plain_select(context, select, outer, std::move(locks), resolve_unknown);
}

}  // namespace aerolith
