#include "planner/bind/expr/sub_links.h"

#include "common/scoped_value.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/expr/let.h"
#include "planner/bind/expr/rows.h"
#include "planner/bind/literal_parameters.h"
#include "planner/bind/query/query.h"
#include "planner/bind/resolve.h"
#include "planner/logical/make.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Binds a subquery in an expression of the query that owns `scope`.
Result<SelectOutput> bind_inner_select(BindContext& context, const ast::SelectStatement& query,
                                       const Scope& scope, ExprPlace place) {
    // Reuse a repeated subquery with the same column ids, so that both compare as the same expression.
    const bool groups = place == ExprPlace::kGroupBy;
    for (Scope::Subquery& known : scope.subqueries) {
        const bool may_repeat = groups || place == ExprPlace::kOrderBy ||
                                (place == ExprPlace::kHaving && known.is_grouped);
        if (known.text_hash != query.text_hash || !may_repeat) continue;
        if (context.environment.literals) context.environment.literals->note_text_match();
        return SelectOutput{known.plan->clone(), known.columns, known.record};
    }
    const auto recursion = context.ctes.restrict_recursion(RecursionContext::kSubquery);
    const ScopedValue within(scope.subquery_place, place);
    Result<SelectOutput> bound = bind_select(context, query, &scope, true);
    if (bound.ok() && scope.keeps_subqueries && query.text_hash != 0 &&
        (groups || place == ExprPlace::kSelect))
        scope.subqueries.push_back(
            {query.text_hash, false, bound->plan->clone(), bound->columns, bound->record});
    return bound;
}

/// Returns the name of `place` for the error message, or an empty string if it allows subqueries.
std::string_view place_without_subqueries(ExprPlace place) {
    switch (place) {
        case ExprPlace::kCheck:
            return "check constraint";
        case ExprPlace::kDefault:
            return "DEFAULT expression";
        case ExprPlace::kIndex:
            return "index expression";
        case ExprPlace::kIndexPredicate:
            return "index predicate";
        case ExprPlace::kTriggerWhen:
            return "trigger WHEN condition";
        case ExprPlace::kCopyWhere:
            return "COPY FROM WHERE condition";
        case ExprPlace::kGenerated:
            return "column generation expression";
        case ExprPlace::kParameterValue:
            return "EXECUTE parameter";
        case ExprPlace::kCallArgument:
            return "CALL argument";
        case ExprPlace::kPartitionKey:
            return "partition key expression";
        case ExprPlace::kPartitionBound:
            return "partition bound";
        case ExprPlace::kTransform:
            return "transform expression";
        case ExprPlace::kExpiry:
            return "row expiration expression";
        case ExprPlace::kGraphProperty:
            return "property expression";
        case ExprPlace::kSystemTime:
            return "AS OF SYSTEM TIME";
        default:
            return {};
    }
}

Status check_subquery_place(ExprPlace place, int location) {
    const std::string_view where = place_without_subqueries(place);
    if (where.empty()) return {};
    return error(SqlState::kFeatureNotSupported, "cannot use subquery in {}", where).at(location);
}

/// Binds the comparison that IN, ANY or ALL applies to each row of the subquery.
Result<ExprPtr> bind_quantified(BindContext& context, const ast::SubLink& link,
                                const std::vector<OutputColumn>& columns, const Scope& scope,
                                ExprPlace place) {
    std::string_view name = link.operator_name.empty() ? "=" : link.operator_name.base();
    const SetCalls calls = context.set_calls;
    std::vector<ExprPtr> tests;
    if (const auto* row = link.test->try_as<ast::RowExpr>())
        tests = TRY(bind_row_fields(context, row->fields, scope, place));
    else
        tests.push_back(TRY(bind_expr(context, *link.test, scope, place)));
    if (context.set_calls.any_since(calls)) return set_in_row_comparison(link.location);
    if (tests.size() < columns.size())
        return error(SqlState::kSyntaxError, "subquery has too many columns").at(link.location);
    if (tests.size() > columns.size())
        return error(SqlState::kSyntaxError, "subquery has too few columns").at(link.location);
    TRY(context.names.use_schema_of(link.operator_name));
    std::vector<ExprPtr> results, parts;
    results.reserve(columns.size());
    for (const OutputColumn& column : columns)
        results.push_back(make_column(column.id, column.type, link.location));
    // Deparsing needs only the operator and the operands, which the pairs below provide.
    if (tests.size() > 1 && name != "=" && name != "<>" && !context.recorder.is_on())
        return compare_rows(context, name, std::move(tests), std::move(results), link.location);
    for (std::size_t i = 0; i < tests.size(); ++i)
        parts.push_back(TRY(make_operator(
            link.operator_name.empty() ? "=" : operator_text(link.operator_name),
            std::move(tests[i]), std::move(results[i]), context.coercer, link.location)));
    ExprPtr comparison = make_connective(name == "<>" ? ExprKind::kOr : ExprKind::kAnd,
                                         std::move(parts), link.location);
    if (comparison->type.oid != type_oid::kBool) {
        return error(SqlState::kWrongObjectType,
                     "operator {} must return type boolean, not type {}", name,
                     format_type(comparison->type))
            .at(link.location);
    }
    return comparison;
}

/// Builds (a, b) = (SELECT ...) as a single operator, for deparsing.
Result<ExprPtr> record_comparison(BindContext& context, std::string_view name,
                                  std::vector<ExprPtr> fields, ExprPtr query,
                                  const std::vector<Type>& types) {
    const OperatorSpec* op = nullptr;
    for (std::size_t i = 0; i < fields.size(); ++i) {
        ExprPtr pair = TRY(make_operator(
            name, std::move(fields[i]), make_constant(Value::null(types[i])), context.coercer, -1));
        op = pair->call().op;
        fields[i] = std::move(pair->children[0]);
    }
    ExprPtr row = make_expr(ExprKind::kRow, {type_oid::kRecord}, std::move(fields));
    return make_function_call({nullptr, op}, {type_oid::kBool},
                              expr_list(std::move(row), std::move(query)));
}

/// Removes the select list, ORDER BY and DISTINCT, which do not affect whether the query returns a row. As in
/// PostgreSQL, they are kept below an OFFSET.
void simplify_for_exists(LogicalPtr& plan) {
    while (plan->kind == LogicalKind::kProject || plan->kind == LogicalKind::kSort ||
           plan->kind == LogicalKind::kDistinct)
        plan = LogicalPtr(std::move(plan->children[0]));
    if (plan->kind == LogicalKind::kCte) return simplify_for_exists(plan->children[1]);
    if (plan->kind != LogicalKind::kLimit) return;
    auto& limit = plan->as<LogicalLimit>();
    if (limit.offset) return;
    limit.with_ties = false;
    limit.ties.clear();
    simplify_for_exists(limit.children[0]);
}

}  // namespace

Result<ExprPtr> bind_sub_link(BindContext& context, const ast::SubLink& link, const Scope& scope,
                              ExprPlace place) {
    TRY(check_subquery_place(place, link.location));
    SelectOutput output = TRY(bind_inner_select(context, *link.query, scope, place));
    SubqueryCall call;
    call.kind = static_cast<SubqueryKind>(link.sub_kind == ast::SubLinkKind::kExists   ? 1
                                          : link.sub_kind == ast::SubLinkKind::kAny    ? 2
                                          : link.sub_kind == ast::SubLinkKind::kAll    ? 3
                                          : link.sub_kind == ast::SubLinkKind::kScalar ? 0
                                                                                       : 4);
    for (const OutputColumn& column : output.columns) call.columns.push_back(column.id);
    if (call.kind == SubqueryKind::kExists) simplify_for_exists(output.plan);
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
        call.comparison = TRY(bind_quantified(context, link, output.columns, scope, place));
    }
    call.plan = std::shared_ptr<LogicalOp>(std::move(output.plan));
    call.record = output.record;
    return make_expr(ExprKind::kSubquery, type, {}, link.location, std::move(call));
}

Result<ExprPtr> bind_row_of_query(BindContext& context, const ast::SelectStatement& query,
                                  std::size_t columns, const Scope& scope, ExprPlace place,
                                  int location, std::vector<Type>& types) {
    TRY(check_subquery_place(place, location));
    SelectOutput output = TRY(bind_inner_select(context, query, scope, place));
    if (output.columns.size() != columns)
        return error(SqlState::kSyntaxError, "subquery has too {} columns",
                     output.columns.size() > columns ? "many" : "few")
            .because(ErrorReason::kSubqueryColumnCount)
            .at(location);
    std::vector<ExprPtr> fields;
    RowCall call;
    for (const OutputColumn& column : output.columns) {
        fields.push_back(make_column(column.id, column.type));
        call.names.push_back(column.name);
        types.push_back(column.type);
    }
    ExprPtr row = make_expr(ExprKind::kRow, {type_oid::kRecord}, std::move(fields));
    row->payload = std::move(call);
    auto project = make_above<LogicalProject>(std::move(output.plan));
    OutputColumn column = context.new_output("row", row->type);
    project->items.push_back({column, std::move(row)});
    SubqueryCall subquery{
        SubqueryKind::kScalar, std::move(project), {column.id}, nullptr, output.record};
    return make_expr(ExprKind::kSubquery, {type_oid::kRecord}, {}, location, std::move(subquery));
}

Result<ExprPtr> bind_row_sub_link_comparison(BindContext& context, std::string_view name,
                                             const ast::RowExpr& left, const ast::SubLink& right,
                                             const Scope& scope, ExprPlace place, int location) {
    std::vector<ExprPtr> first, second;
    for (const ast::Expr* field : left.fields)
        first.push_back(TRY(bind_expr(context, *field, scope, place)));
    std::vector<Type> types;
    ExprPtr row =
        TRY(bind_row_of_query(context, *right.query, first.size(), scope, place, location, types));
    if (context.recorder.is_on())
        return record_comparison(context, name, std::move(first), std::move(row), types);
    // An ordering comparison shares its fields in Lets of its own, which cannot be nested in this one.
    Let let;
    if (name == "=" || name == "<>") row = let.share(std::move(row));
    for (std::size_t i = 0; i < types.size(); ++i)
        second.push_back(field_of(row->clone(), i, {"", types[i]}, right.location));
    return std::move(let).around(
        TRY(compare_rows(context, name, std::move(first), std::move(second), location)));
}

}  // namespace aerolith
