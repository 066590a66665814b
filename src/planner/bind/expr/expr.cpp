#include "planner/bind/expr/expr.h"

#include "catalog/system_columns.h"
#include "planner/bind/call/aggregates.h"
#include "planner/bind/call/calls.h"
#include "planner/bind/collations.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/arrays.h"
#include "planner/bind/expr/columns.h"
#include "planner/bind/expr/let.h"
#include "planner/bind/expr/older_columns.h"
#include "planner/bind/expr/operators.h"
#include "planner/bind/expr/parts.h"
#include "planner/bind/expr/rows.h"
#include "planner/bind/expr/sub_links.h"
#include "planner/bind/json/json_binder.h"
#include "planner/bind/literal_parameters.h"
#include "planner/bind/query/current_of.h"
#include "planner/bind/resolve.h"
#include "planner/bind/xml/xml.h"
#include "planner/logical/make.h"
#include "runtime/stack_depth.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"
#include "types/user_defined/value_order.h"

namespace aerolith {
namespace {

Result<ExprPtr> bind_constant(BindContext& context, const ast::Constant& constant) {
    if (LiteralParameters* literals = context.environment.literals)
        if (ExprPtr parameter = literals->bind(constant)) return parameter;
    return make_constant(TRY(constant_value(constant, context.environment.eval.format())),
                         constant.location);
}

Result<ExprPtr> bind_parameter(BindContext& context, const ast::Param& expr) {
    int number = expr.number;
    if (number < 1)
        return error(SqlState::kUndefinedParameter, "there is no parameter ${}", number)
            .at(expr.location);
    auto index = static_cast<std::uint32_t>(number - 1);
    Oid type = TRY(context.parameters.type_of(index, expr.location));
    ExprPtr parameter =
        make_expr(ExprKind::kParameter, {type}, {}, expr.location, ParameterRef{index});
    if (context.parameters.are_client_supplied()) return with_domain_checks(std::move(parameter));
    return parameter;
}

Result<ExprPtr> bind_null_test(BindContext& context, const ast::NullTest& test, const Scope& scope,
                               ExprPlace place) {
    std::vector<ExprPtr> child;
    child.push_back(TRY(context.coercer.resolve_unknown_literal(
        TRY(bind_expr(context, *test.operand, scope, place)))));
    if (child.front()->kind == ExprKind::kRow && !context.recorder.is_on())
        return bind_row_null_test(std::move(child.front()), test.negated, test.location);
    const ExprKind kind = test.negated ? ExprKind::kIsNotNull : ExprKind::kIsNull;
    const std::vector<RowField> fields =
        context.row_types.fields_of_type(base_type(child.front()->type).oid);
    if (fields.empty() || context.recorder.is_on())
        return make_expr(kind, {type_oid::kBool}, std::move(child), test.location);
    // The test of a composite value applies to each field.
    Let let;
    const ExprPtr row = let.share(std::move(child.front()));
    std::vector<ExprPtr> tests;
    for (std::size_t i = 0; i < fields.size(); ++i) {
        ExprPtr field = field_of(row->clone(), i, fields[i], test.location);
        tests.push_back(
            make_expr(kind, {type_oid::kBool}, expr_list(std::move(field)), test.location));
    }
    return std::move(let).around(conjunction(std::move(tests)));
}

/// Returns whether transform_null_equals applies. A stored definition records the setting as a constant, so that its
/// meaning does not depend on the session that uses it.
Result<bool> transforms_null_equals(BindContext& context) {
    using namespace std::string_view_literals;
    constexpr auto kMarker = "\0transform_null_equals"sv;  // no literal contains a zero byte
    if (TRY(context.symbols.find_constant(kMarker, {type_oid::kBool}))) return true;
    if (context.symbols.is_replaying() || !context.environment.constrained_tables.empty())
        return false;
    const Result<std::string> setting =
        context.environment.eval.setting("transform_null_equals", true);
    if (!setting.ok() || *setting != "on") return false;
    context.symbols.note_constant(kMarker, {type_oid::kBool}, Value::boolean(true));
    return true;
}

/// Binds an operator. With transform_null_equals, `x = NULL` and `NULL = x` mean `x IS NULL`.
Result<ExprPtr> bind_operator_or_null_test(BindContext& context, const ast::Operator& op,
                                           const Scope& scope, ExprPlace place) {
    const auto is_null = [](const ast::Expr* operand) {
        const auto* constant = operand->try_as<ast::Constant>();
        return constant && constant->type == ast::Constant::Type::kNull;
    };
    const bool equals_null = op.op_kind == ast::OperatorKind::kPlain && op.left && op.right &&
                             (is_null(op.left) || is_null(op.right)) && !op.name.qualified() &&
                             op.name.base() == "=";
    if (!equals_null || !TRY(transforms_null_equals(context)))
        return bind_operator(context, op, scope, place);
    ast::NullTest test;
    test.location = op.location;
    test.operand = is_null(op.left) ? op.right : op.left;
    return bind_null_test(context, test, scope, place);
}

Result<ExprPtr> bind_boolean_test(BindContext& context, const ast::BooleanTest& test,
                                  const Scope& scope, ExprPlace place) {
    const SetCalls calls = context.set_calls;
    static constexpr std::string_view kNames[] = {"IS TRUE",      "IS NOT TRUE", "IS FALSE",
                                                  "IS NOT FALSE", "IS UNKNOWN",  "IS NOT UNKNOWN"};
    std::vector<ExprPtr> child;
    child.push_back(TRY(
        bind_boolean(context, *test.operand, scope, place, kNames[static_cast<int>(test.test)])));
    TRY(context.set_calls.reject_boolean_calls_since(calls, kNames[static_cast<int>(test.test)]));
    return make_expr(ExprKind::kBooleanTest, {type_oid::kBool}, std::move(child), test.location,
                     static_cast<BooleanTestKind>(test.test));
}

Result<ExprPtr> bind_case(BindContext& context, const ast::CaseExpr& expr, const Scope& scope,
                          ExprPlace place) {
    std::vector<ExprPtr> children, results;
    const SetCalls calls = context.set_calls;
    Let let;
    ExprPtr operand;
    if (expr.operand) operand = TRY(bind_expr(context, *expr.operand, scope, place));
    if (operand && !context.recorder.is_on()) operand = let.share(std::move(operand));
    for (const ast::CaseWhen& when : expr.whens) {
        ExprPtr condition;
        const SetCalls before = context.set_calls;
        if (operand) {
            condition = TRY(make_operator("=", operand->clone(),
                                          TRY(bind_expr(context, *when.condition, scope, place)),
                                          context.coercer, when.location));
        } else {
            condition = TRY(bind_boolean(context, *when.condition, scope, place, "CASE/WHEN"));
        }
        TRY(context.set_calls.reject_boolean_calls_since(before, "CASE/WHEN"));
        children.push_back(std::move(condition));
        results.push_back(TRY(bind_expr(context, *when.result, scope, place)));
    }
    if (expr.otherwise)
        results.push_back(TRY(bind_expr(context, *expr.otherwise, scope, place)));
    else
        results.push_back(make_constant(Value::null({type_oid::kUnknown})));
    TRY(context.set_calls.reject_calls_since(calls, "CASE"));
    // PostgreSQL considers the ELSE branch first when choosing the result type.
    std::vector<const Expr*> order{results.back().get()};
    for (std::size_t i = 0; i + 1 < results.size(); ++i) order.push_back(results[i].get());
    Oid type = TRY(context.coercer.common_type(order, "CASE"));
    std::int32_t typmod = results.front()->type.oid == type ? results.front()->type.typmod : -1;
    for (ExprPtr& result : results) {
        if (result->type != Type{type, typmod}) typmod = -1;
        result = TRY(context.coercer.coerce_to_common(std::move(result), type, "CASE"));
    }
    std::vector<ExprPtr> all;
    for (std::size_t i = 0; i < children.size(); ++i) {
        all.push_back(std::move(children[i]));
        all.push_back(std::move(results[i]));
    }
    all.push_back(std::move(results.back()));
    ExprPtr bound = make_expr(ExprKind::kCase, {type, typmod}, std::move(all), expr.location,
                              expr.operand != nullptr);
    return std::move(let).around(std::move(bound));
}

Result<ExprPtr> bind_common(BindContext& context, ExprKind kind, ast::ExprList arguments,
                            std::string_view name, const Scope& scope, ExprPlace place,
                            int location) {
    std::vector<ExprPtr> children;
    const SetCalls calls = context.set_calls;
    for (const ast::Expr* argument : arguments)
        children.push_back(TRY(bind_expr(context, *argument, scope, place)));
    if (kind == ExprKind::kCoalesce) TRY(context.set_calls.reject_calls_since(calls, name));
    Oid type = TRY(context.coercer.common_type(condition_list(children), name));
    std::int32_t typmod = children.front()->type.typmod;
    for (ExprPtr& child : children) {
        if (child->type != Type{type, typmod}) typmod = -1;
        child = TRY(context.coercer.coerce_to_common(std::move(child), type, name));
    }
    return make_expr(kind, {type, typmod}, std::move(children), location);
}

Result<ExprPtr> bind_min_max(BindContext& context, const ast::MinMaxExpr& minmax,
                             const Scope& scope, ExprPlace place) {
    ExprPtr bound =
        TRY(bind_common(context, ExprKind::kMinMax, minmax.arguments,
                        minmax.greatest ? "GREATEST" : "LEAST", scope, place, minmax.location));
    if (!has_default_order(bound->type.oid))
        return error(SqlState::kUndefinedFunction,
                     "could not identify a comparison function for type {}",
                     format_type({bound->type.oid}))
            .at(minmax.location);
    bound->payload = minmax.greatest;
    return bound;
}

Result<ExprPtr> bind_cast(BindContext& context, const ast::TypeCast& cast, const Scope& scope,
                          ExprPlace place) {
    Type to = TRY(context.names.bind_type_name(*cast.type, false));
    ExprPtr operand;
    if (const auto* array = cast.operand->try_as<ast::ArrayExpr>();
        array && type_info(to.oid).category == 'A') {
        operand =
            TRY(bind_array(context, *array, scope, place, type_info(base_type(to).oid).element));
        if (to.oid == type_oid::kOidVector || to.oid == type_oid::kInt2Vector) {
            const Oid elements = type_info(type_info(to.oid).element).array;
            operand = TRY(context.coercer.coerce(std::move(operand), {elements},
                                                 CastContext::kExplicit, cast.location));
            return call_builtin(context, "aerolith_vector", expr_list(std::move(operand)),
                                cast.location);
        }
    } else {
        operand = TRY(bind_expr(context, *cast.operand, scope, place));
    }
    // A cast by a user-defined function depends on its result type through that function.
    const std::optional<CastSpec> by = context.symbols.is_recording()
                                           ? context.symbols.find_cast(operand->type.oid, to.oid)
                                           : std::nullopt;
    if (!by || by->function < kFirstUserOid) context.symbols.note_use({to.oid});
    if (operand->type.oid == to.oid && operand->type.typmod >= 0 && to.typmod < 0) {
        // The value stays the same, but a column that is derived from it must not inherit the modifier.
        operand =
            make_expr(ExprKind::kRelabel, to, expr_list(std::move(operand)), cast.location, true);
    }
    return context.coercer.coerce(std::move(operand), to, CastContext::kExplicit, cast.location);
}

Result<ExprPtr> bind_collate(BindContext& context, const ast::CollateExpr& collate,
                             const Scope& scope, ExprPlace place) {
    ExprPtr operand = TRY(
        context.coercer.resolve_unknown(TRY(bind_expr(context, *collate.operand, scope, place))));
    const Collation& collation =
        *TRY(context.names.bind_collation(collate.collation, operand->type, collate.location));
    if (context.recorder.is_on()) return record_collation(std::move(operand), collation.name);
    if (collation.provider != 'd') context.uses.note_collation();
    return Collations::are_needed(context) ? with_collation(std::move(operand), collation)
                                           : std::move(operand);
}

Result<ExprPtr> bind_sql_value(BindContext& context, const ast::SqlValueFunction& function) {
    struct Form {
        std::string_view keyword, function;
        Oid type;
    };
    // In the order of ast::SqlValueKind
    static constexpr Form kForms[] = {
        {"CURRENT_DATE", "now", type_oid::kDate},
        {"CURRENT_TIME", "now", type_oid::kTimetz},
        {"CURRENT_TIMESTAMP", "now", type_oid::kTimestamptz},
        {"LOCALTIME", "now", type_oid::kTime},
        {"LOCALTIMESTAMP", "now", type_oid::kTimestamp},
        {"CURRENT_ROLE", "current_user", type_oid::kName},
        {"CURRENT_USER", "current_user", type_oid::kName},
        {"USER", "current_user", type_oid::kName},
        {"SESSION_USER", "session_user", type_oid::kName},
        {"CURRENT_CATALOG", "current_database", type_oid::kName},
        {"CURRENT_SCHEMA", "current_schema", type_oid::kName},
    };
    const Form& form = kForms[static_cast<int>(function.value)];
    const bool has_precision = form.type != type_oid::kDate && form.type != type_oid::kName;
    const Type type{form.type, has_precision ? function.precision : -1};
    if (!find_type(type.oid))
        return not_supported("the type time with time zone", function.location);
    ExprPtr call = TRY(call_builtin(context, form.function, {}, function.location));
    ExprPtr value = TRY(
        context.coercer.coerce(std::move(call), type, CastContext::kExplicit, function.location));
    std::string text(form.keyword);
    if (function.precision >= 0) text += fmt::format("({})", function.precision);
    return context.recorder.verbatim(std::move(value), text);
}

/// Fails if `place` is an expression over a table's row that cannot read this system column.
Status check_system_column(const ast::ColumnRef& ref, ExprPlace place) {
    const bool is_key = place == ExprPlace::kIndex || place == ExprPlace::kIndexPredicate;
    if (ref.star || !find_system_column(ref.parts.back())) return {};
    if (is_key)
        return Error(SqlState::kFeatureNotSupported,
                     "index creation on system columns is not supported");
    if (place == ExprPlace::kPartitionKey)
        return Error(SqlState::kInvalidObjectDefinition,
                     "partition key expressions cannot contain system column references");
    if (place == ExprPlace::kCheck)
        return error(SqlState::kInvalidColumnReference,
                     "system column \"{}\" reference in check constraint is invalid",
                     ref.parts.back())
            .at(ref.location);
    if (place == ExprPlace::kGenerated)
        return error(SqlState::kInvalidColumnReference,
                     "cannot use system column \"{}\" in column generation expression",
                     ref.parts.back())
            .at(ref.location);
    return {};
}

Result<ExprPtr> bind_name(BindContext& context, const ast::ColumnRef& ref, const Scope& scope,
                          ExprPlace place) {
    if (place == ExprPlace::kDefault || place == ExprPlace::kPartitionBound)
        return error(SqlState::kFeatureNotSupported, "cannot use column reference in {} expression",
                     place == ExprPlace::kDefault ? "DEFAULT" : "partition bound")
            .at(ref.location);
    return place == ExprPlace::kMergeWhen
               ? bind_merge_column(context, ref, scope)
               : bind_indirection(context, ref, {}, scope, place, ref.location);
}

/// A column or variable of the same name hides SYSTEM_USER and the older catalog columns.
Result<ExprPtr> bind_name_or_hidden_name(BindContext& context, const ast::ColumnRef& ref,
                                         const Scope& scope, ExprPlace place) {
    Result<ExprPtr> bound = bind_name(context, ref, scope, place);
    if (!bound.ok()) TRY(check_system_column(ref, place));
    if (!bound.ok() && !ref.star && bound.error().state() == SqlState::kUndefinedColumn) {
        if (ExprPtr older = TRY(bind_older_column(context, ref, scope))) return older;
    }
    if (bound.ok() || ref.star || ref.parts.size() != 1 || ref.parts[0] != "system_user" ||
        (place != ExprPlace::kDefault && bound.error().state() != SqlState::kUndefinedColumn))
        return bound;
    return context.recorder.verbatim(TRY(call_builtin(context, "system_user", {}, ref.location)),
                                     "SYSTEM_USER");
}

}  // namespace

static Result<ExprPtr> bind_expr_of_kind(BindContext& context, const ast::Expr& expr,
                                         const Scope& scope, ExprPlace place) {
    TRY(check_stack_depth());
    switch (expr.kind) {
        case ast::ExprKind::kColumnRef:
            return bind_name_or_hidden_name(context, expr.as<ast::ColumnRef>(), scope, place);
        case ast::ExprKind::kConstant:
            return bind_constant(context, expr.as<ast::Constant>());
        case ast::ExprKind::kParam:
            return bind_parameter(context, expr.as<ast::Param>());
        case ast::ExprKind::kTypeCast:
            return bind_cast(context, expr.as<ast::TypeCast>(), scope, place);
        case ast::ExprKind::kOperator:
            return bind_operator_or_null_test(context, expr.as<ast::Operator>(), scope, place);
        case ast::ExprKind::kBool:
            return bind_bool(context, expr.as<ast::BoolExpr>(), scope, place);
        case ast::ExprKind::kNullTest:
            return bind_null_test(context, expr.as<ast::NullTest>(), scope, place);
        case ast::ExprKind::kBooleanTest:
            return bind_boolean_test(context, expr.as<ast::BooleanTest>(), scope, place);
        case ast::ExprKind::kCase:
            return bind_case(context, expr.as<ast::CaseExpr>(), scope, place);
        case ast::ExprKind::kCoalesce:
            return bind_common(context, ExprKind::kCoalesce, expr.as<ast::CoalesceExpr>().arguments,
                               "COALESCE", scope, place, expr.location);
        case ast::ExprKind::kMinMax:
            return bind_min_max(context, expr.as<ast::MinMaxExpr>(), scope, place);
        case ast::ExprKind::kFunctionCall:
            return bind_function(context, expr.as<ast::FunctionCall>(), scope, place);
        case ast::ExprKind::kSqlValueFunction:
            return bind_sql_value(context, expr.as<ast::SqlValueFunction>());
        case ast::ExprKind::kSubLink:
            return bind_sub_link(context, expr.as<ast::SubLink>(), scope, place);
        case ast::ExprKind::kArray:
            return bind_array(context, expr.as<ast::ArrayExpr>(), scope, place, kInvalidOid);
        case ast::ExprKind::kIndirection:
            return bind_indirection(context, *expr.as<ast::Indirection>().operand,
                                    expr.as<ast::Indirection>().steps, scope, place, expr.location);
        case ast::ExprKind::kCollate:
            return bind_collate(context, expr.as<ast::CollateExpr>(), scope, place);
        case ast::ExprKind::kJsonQuery:
            return JsonBinder(context, scope, place).bind(expr.as<ast::JsonQuery>());
        case ast::ExprKind::kJsonCall:
            return JsonBinder(context, scope, place).bind(expr.as<ast::JsonCall>());
        case ast::ExprKind::kSetToDefault:
            return error(SqlState::kSyntaxError, "DEFAULT is not allowed in this context")
                .at(expr.location);
        case ast::ExprKind::kXml:
            return bind_xml_expr(context, expr.as<ast::XmlExpr>(), scope, place);
        case ast::ExprKind::kRow:
            return bind_row(context, expr.as<ast::RowExpr>(), scope, place);
        case ast::ExprKind::kGrouping:
            return bind_grouping(context, expr.as<ast::GroupingExpr>(), scope, place);
        case ast::ExprKind::kMultiAssign:
            return not_supported("assignment of a row to several columns", expr.location);
        case ast::ExprKind::kCurrentOf:
            return bind_current_of(context, expr.as<ast::CurrentOf>(), scope);
    }
    UNREACHABLE();
}

Result<ExprPtr> bind_expr(BindContext& context, const ast::Expr& expr, const Scope& scope,
                          ExprPlace place) {
    Result<ExprPtr> bound = bind_expr_of_kind(context, expr, scope, place);
    if (bound.ok()) context.uses.note_collation_of((*bound)->type);
    return bound;
}

Result<ExprPtr> bind_boolean(BindContext& context, const ast::Expr& expr, const Scope& scope,
                             ExprPlace place, std::string_view construct) {
    ExprPtr bound = TRY(bind_expr(context, expr, scope, place));
    return context.coercer.coerce_to_boolean(std::move(bound), construct);
}

}  // namespace aerolith
