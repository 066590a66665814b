#include "planner/bind/query/set_operation.h"

#include "common/stack_depth.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/query/locking.h"
#include "planner/bind/query/order_limit.h"
#include "planner/bind/query/query.h"
#include "planner/bind/query/sort_items.h"
#include "planner/logical/make.h"

namespace aerolith {

Result<SelectOutput> bind_set_operation(BindContext& context, const ast::SelectStatement& select,
                                        const Scope* outer) {
    // A chain of thousands of UNIONs is left-deep, so iterate instead of recursing.
    std::vector<const ast::SelectStatement*> chain;
    const ast::SelectStatement* leftmost = &select;
    auto bare = [](const ast::SelectStatement& s) {
        return s.order_by.empty() && !s.limit && !s.offset && !s.with && s.locking.empty();
    };
    while (leftmost->set_operation != ast::SetOperation::kNone &&
           (leftmost == &select || bare(*leftmost))) {
        chain.push_back(leftmost);
        leftmost = leftmost->left;
    }
    if (chain.size() > kMaxPlanDepth) return stack_depth_exceeded();
    // INTERSECT and EXCEPT would need the rows of all iterations of a recursive query.
    auto bind_arm = [&](const ast::SelectStatement& arm, ast::SetOperation op, bool is_right,
                        bool all) {
        RecursionContext place = RecursionContext::kAllowed;
        if (op == ast::SetOperation::kIntersect && all) place = RecursionContext::kIntersect;
        if (op == ast::SetOperation::kExcept && (is_right || all))
            place = RecursionContext::kExcept;
        const auto recursion = context.ctes.restrict_recursion(place);
        return bind_select(context, arm, outer, false);
    };
    SelectOutput output =
        TRY(bind_arm(*leftmost, chain.back()->set_operation, false, chain.back()->all));
    if (QueryRecord* record = context.recorder.current())
        record->branches.push_back({nullptr, output.record});
    for (std::size_t i = chain.size(); i-- > 0;) {
        SelectOutput right =
            TRY(bind_arm(*chain[i]->right, chain[i]->set_operation, true, chain[i]->all));
        if (QueryRecord* record = context.recorder.current())
            record->branches.push_back({chain[i], right.record});
        output =
            TRY(combine_set_operation(context, *chain[i], std::move(output), std::move(right)));
    }
    if (!select.locking.empty()) return not_lockable(select.locking[0], "UNION/INTERSECT/EXCEPT");
    TRY(apply_order_and_limit(context, select, output, outer));
    return output;
}

Status convert_unknown_column(BindContext& context, SelectOutput& side, std::size_t position,
                              Oid type, std::string_view construct) {
    OutputColumn& column = side.columns[position];
    if (column.type.oid != type_oid::kUnknown) return {};
    LogicalOp* top = side.plan.get();
    while (top->kind != LogicalKind::kProject && !top->children.empty())
        top = top->children.back().get();
    if (top->kind != LogicalKind::kProject)
        return not_supported("an untyped literal in this branch of a set operation");
    for (ProjectItem& item : top->as<LogicalProject>().items) {
        if (item.column.id != column.id) continue;
        item.expr = TRY(context.coercer.coerce_to_common(std::move(item.expr), type, construct));
        item.column.type = column.type = item.expr->type;
        // The definition must show the typed value, not the literal's text.
        if (side.record && position < side.record->targets.size())
            const_cast<QueryRecord&>(*side.record).targets[position].expr = item.expr->clone();
    }
    return {};
}

Result<SelectOutput> combine_set_operation(BindContext& context, const ast::SelectStatement& select,
                                           SelectOutput left, SelectOutput right) {
    static constexpr std::string_view kNames[] = {"", "UNION", "INTERSECT", "EXCEPT"};
    std::string_view name = kNames[static_cast<int>(select.set_operation)];
    if (left.columns.size() != right.columns.size()) {
        int location = select.right->targets.empty() ? select.right->location
                                                     : select.right->targets[0].location;
        return error(SqlState::kSyntaxError, "each {} query must have the same number of columns",
                     name)
            .at(location);
    }
    auto op = std::make_unique<LogicalSetOperation>();
    op->op = static_cast<LogicalSetOperation::Op>(static_cast<int>(select.set_operation) - 1);
    op->all = select.all;
    std::vector<Type> types;
    for (std::size_t i = 0; i < left.columns.size(); ++i) {
        ExprPtr a = make_column(left.columns[i].id, left.columns[i].type);
        ExprPtr b = make_column(right.columns[i].id, right.columns[i].type);
        if (i < select.right->targets.size()) b->location = select.right->targets[i].location;
        const Expr* both[] = {a.get(), b.get()};
        Oid type = TRY(context.coercer.common_type(both, name));
        TRY(convert_unknown_column(context, left, i, type, name));
        TRY(convert_unknown_column(context, right, i, type, name));
        if (!select.all || select.set_operation != ast::SetOperation::kUnion)
            TRY(check_comparable_type(type, b->location));
        types.push_back({type, left.columns[i].type == right.columns[i].type
                                   ? left.columns[i].type.typmod
                                   : -1});
    }
    // Coerces the columns of each branch. Its plan gets an extra projection only if one is needed.
    for (SelectOutput* side : {&left, &right}) {
        std::vector<ColumnId>& inputs = op->inputs.emplace_back();
        std::vector<ProjectItem> items;
        bool needed = false;
        for (std::size_t i = 0; i < types.size(); ++i) {
            const OutputColumn& column = side->columns[i];
            ExprPtr expr = make_column(column.id, column.type);
            OutputColumn converted = column;
            if (column.type.oid != types[i].oid) {
                needed = true;
                expr = TRY(context.coercer.coerce_to_common(std::move(expr), types[i].oid, name));
                converted = context.new_output(column.name, types[i]);
            }
            inputs.push_back(converted.id);
            items.push_back({converted, std::move(expr)});
        }
        if (needed) side->plan = project_above(std::move(side->plan), std::move(items));
        op->children.push_back(std::move(side->plan));
    }
    SelectOutput output;
    for (std::size_t i = 0; i < types.size(); ++i)
        op->columns.push_back(context.new_output(left.columns[i].name, types[i]));
    output.columns = op->columns;
    output.plan = std::move(op);
    return output;
}

}  // namespace aerolith
