#include "parser/ast/expressions.h"
#include "planner/bind/binder.h"
#include "planner/bind/resolve.h"
#include "planner/bind/set_rows.h"
#include "types/type_info.h"

namespace aerolith {

/// A query in an expression of the query that `scope` is of.
Result<Binder::SelectOutput> Binder::bind_inner_select(const ast::SelectStatement& query,
                                                       const Scope& scope, ExprPlace place) {
    // With the same columns it is the same expression.
    const bool groups = place == ExprPlace::kGroupBy;
    for (Scope::Subquery& known : scope.subqueries) {
        const bool may_repeat = groups || place == ExprPlace::kOrderBy ||
                                (place == ExprPlace::kHaving && known.is_grouped);
        if (known.text_hash != query.text_hash || !may_repeat) continue;
        return SelectOutput{known.plan->clone(), known.columns, nullptr, known.record};
    }
    RecursionContext context = std::exchange(recursion_, RecursionContext::kSubquery);
    sub_links_.emplace_back(&scope, place);
    Result<SelectOutput> bound = bind_select(query, &scope, true);
    sub_links_.pop_back();
    recursion_ = context;
    if (bound.ok() && scope.keeps_subqueries && query.text_hash != 0 &&
        (groups || place == ExprPlace::kSelect))
        scope.subqueries.push_back(
            {query.text_hash, false, bound->plan->clone(), bound->columns, bound->record});
    return bound;
}

Result<ExprPtr> Binder::bind_sub_link(const ast::SubLink& link, const Scope& scope,
                                      ExprPlace place) {
    if (place == ExprPlace::kCheck)
        return error(SqlState::kFeatureNotSupported, "cannot use subquery in check constraint")
            .at(link.location);
    if (place == ExprPlace::kDefault)
        return error(SqlState::kFeatureNotSupported, "cannot use subquery in DEFAULT expression")
            .at(link.location);
    if (place == ExprPlace::kIndex)
        return error(SqlState::kFeatureNotSupported, "cannot use subquery in index expression")
            .at(link.location);
    if (place == ExprPlace::kIndexPredicate)
        return error(SqlState::kFeatureNotSupported, "cannot use subquery in index predicate")
            .at(link.location);
    if (place == ExprPlace::kTriggerWhen)
        return error(SqlState::kFeatureNotSupported,
                     "cannot use subquery in trigger WHEN condition")
            .at(link.location);
    if (place == ExprPlace::kCopyWhere)
        return error(SqlState::kFeatureNotSupported,
                     "cannot use subquery in COPY FROM WHERE condition")
            .at(link.location);
    if (place == ExprPlace::kGenerated)
        return error(SqlState::kFeatureNotSupported,
                     "cannot use subquery in column generation expression")
            .at(link.location);
    SelectOutput output = TRY(bind_inner_select(*link.query, scope, place));
    SubqueryCall call;
    call.kind = static_cast<SubqueryKind>(link.sub_kind == ast::SubLinkKind::kExists   ? 1
                                          : link.sub_kind == ast::SubLinkKind::kAny    ? 2
                                          : link.sub_kind == ast::SubLinkKind::kAll    ? 3
                                          : link.sub_kind == ast::SubLinkKind::kScalar ? 0
                                                                                       : 4);
    for (const OutputColumn& column : output.columns) call.columns.push_back(column.id);
    // The columns of an EXISTS are never computed.
    while (call.kind == SubqueryKind::kExists && output.plan->kind == LogicalKind::kProject)
        output.plan = LogicalPtr(std::move(output.plan->children[0]));
    Type type{type_oid::kBool};
    if (call.kind == SubqueryKind::kScalar || call.kind == SubqueryKind::kArray) {
        if (output.columns.size() != 1)
            return error(SqlState::kSyntaxError, "subquery must return only one column")
                .at(link.location);
        type = output.columns.front().type;
        if (call.kind == SubqueryKind::kArray) {
            const TypeInfo& info = type_info(type.oid);
            const Oid array =
                info.array == kInvalidOid && info.category == 'A' ? info.oid : info.array;
            if (array == kInvalidOid) {
                return error(SqlState::kUndefinedObject,
                             "could not find array type for data type {}", format_type({type.oid}))
                    .at(link.location);
            }
            type = {array};
        }
    } else if (call.kind != SubqueryKind::kExists) {
        std::string_view name = link.operator_name.empty() ? "=" : link.operator_name.base();
        std::vector<const ast::Expr*> tests;
        if (const auto* row = link.test->try_as<ast::RowExpr>())
            tests.assign(row->fields.begin(), row->fields.end());
        else
            tests.push_back(link.test);
        if (tests.size() < output.columns.size())
            return error(SqlState::kSyntaxError, "subquery has too many columns").at(link.location);
        if (tests.size() > output.columns.size())
            return error(SqlState::kSyntaxError, "subquery has too few columns").at(link.location);
        if (tests.size() > 1 && name != "=" && name != "<>")
            return not_supported("ordering comparison of rows with a subquery", link.location);
        std::vector<ExprPtr> parts;
        const SetCalls calls = set_calls_;
        for (std::size_t i = 0; i < tests.size(); ++i) {
            const OutputColumn& column = output.columns[i];
            ExprPtr right = make_column(column.id, column.type, link.location);
            ExprPtr left = TRY(bind_expr(*tests[i], scope, place));
            parts.push_back(TRY(
                make_operator(link.operator_name.empty() ? "=" : operator_text(link.operator_name),
                              std::move(left), std::move(right), coercer_, link.location)));
        }
        if (set_calls_.count > calls.count) return set_in_row_comparison(link.location);
        if (parts.size() == 1)
            call.comparison = std::move(parts.front());
        else
            call.comparison = make_expr(name == "<>" ? ExprKind::kOr : ExprKind::kAnd,
                                        {type_oid::kBool}, std::move(parts), link.location);
        if (call.comparison->type.oid != type_oid::kBool) {
            return error(SqlState::kWrongObjectType,
                         "operator {} must return type boolean, not type {}", name,
                         format_type(call.comparison->type))
                .at(link.location);
        }
    }
    call.plan = std::shared_ptr<LogicalOp>(std::move(output.plan));
    call.record = output.record;
    auto expr = std::make_unique<Expr>(ExprKind::kSubquery, type, link.location);
    expr->payload = std::move(call);
    return expr;
}

}  // namespace aerolith
