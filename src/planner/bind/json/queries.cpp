#include "functions/json/path/language.h"
#include "functions/json/path/mutability.h"
#include "functions/json/query_options.h"
#include "functions/json/to_json.h"
#include "functions/misc/planned_calls.h"
#include "functions/registry.h"
#include "planner/bind/json/json_binder.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

// JSON_EXISTS, JSON_VALUE and JSON_QUERY become calls of functions in schema aerolith. The ON EMPTY and ON ERROR
// behaviors are encoded in one of the arguments.
namespace aerolith {

namespace {

using AstBehavior = ast::JsonBehavior::Kind;
using Behavior = JsonQueryOptions::Behavior;

struct Form {
    Oid function;
    std::string_view sql_name, column_kind;
    std::string_view allowed;  // for messages
    std::vector<AstBehavior> behaviors;
};

const Form& form_of(ast::JsonQueryKind kind) {
    static const Form kForms[] = {
        {json_function::kExists,
         "JSON_EXISTS",
         "EXISTS",
         "ERROR, TRUE, FALSE, or UNKNOWN",
         {AstBehavior::kError, AstBehavior::kTrue, AstBehavior::kFalse, AstBehavior::kUnknown}},
        {json_function::kValue,
         "JSON_VALUE",
         "scalar",
         "ERROR, NULL, or DEFAULT expression",
         {AstBehavior::kError, AstBehavior::kNull, AstBehavior::kDefault}},
        {json_function::kQuery,
         "JSON_QUERY",
         "formatted",
         "ERROR, NULL, EMPTY ARRAY, EMPTY OBJECT, or DEFAULT expression",
         {AstBehavior::kError, AstBehavior::kNull, AstBehavior::kEmptyArray,
          AstBehavior::kEmptyObject, AstBehavior::kDefault}},
    };
    return kForms[static_cast<int>(kind)];
}

Behavior behavior_of(AstBehavior kind) {
    switch (kind) {
        case AstBehavior::kError:
            return Behavior::kError;
        case AstBehavior::kTrue:
            return Behavior::kTrue;
        case AstBehavior::kFalse:
            return Behavior::kFalse;
        case AstBehavior::kEmptyArray:
            return Behavior::kEmptyArray;
        case AstBehavior::kEmptyObject:
            return Behavior::kEmptyObject;
        case AstBehavior::kDefault:
            return Behavior::kDefault;
        default:
            return Behavior::kNull;
    }
}

Status check_behavior(const Form& form, const ast::JsonBehavior& behavior, std::string_view when,
                      std::string_view column) {
    if (behavior.kind == AstBehavior::kNone ||
        std::ranges::find(form.behaviors, behavior.kind) != form.behaviors.end())
        return {};
    return error(SqlState::kSyntaxError, "invalid {} behavior{}", when,
                 column.empty() ? "" : fmt::format(" for column \"{}\"", column))
        .detail(fmt::format("Only {} is allowed in {} for {}{}.", form.allowed, when,
                            column.empty() ? form.sql_name : form.column_kind,
                            column.empty() ? "()" : " columns"))
        .at(behavior.location);
}

/// Returns whether the text form of `type` is independent of session settings and needs no domain checks.
bool is_session_independent(Oid type) {
    const TypeInfo& info = type_info(type);
    if (info.category == 'A' && info.kind != 'd') return is_session_independent(info.element);
    return info.category != 'D' && info.category != 'T' && info.kind == 'b';
}

/// Returns whether the call is immutable, so that indexes and generated columns may use it. See json_function::kStable.
bool is_immutable(const std::vector<ExprPtr>& arguments, const JsonQueryOptions& options,
                  Type result) {
    if (!is_session_independent(result.oid) || !arguments[1]->is_constant()) return false;
    std::map<std::string, Oid> variables;
    for (std::size_t i = 0; i < options.names.size(); ++i)
        variables.emplace(options.names[i], arguments[3 + i]->type.oid);
    const Value& path = arguments[1]->value();
    return path.is_null() ||
           !depends_on_zone(decode_json_path(path.as<std::string_view>()), variables);
}

/// Returns the error message if `value` is not allowed as a DEFAULT behavior; otherwise an empty string.
std::string_view default_behavior_error(const Expr& value) {
    if (value.kind == ExprKind::kColumn ||
        find_kind(value, {ExprKind::kSubquery, ExprKind::kAggregate, ExprKind::kWindow}))
        return "can only specify a constant, non-aggregate function, or operator expression for "
               "DEFAULT";
    if (contains_kind(value, ExprKind::kColumn))
        return "DEFAULT expression must not contain column references";
    return contains_kind(value, ExprKind::kSetFunction) ? "DEFAULT expression must not return a set"
                                                        : "";
}

}  // namespace

/// Returns a jsonb value or a value of the result's base type. Domain constraints are checked when the value is used.
Result<ExprPtr> JsonBinder::bind_default(const ast::JsonBehavior& behavior, Type type) {
    ExprPtr value = TRY(bind_expr(*behavior.value));
    if (const std::string_view fault = default_behavior_error(*value); !fault.empty())
        return Error(SqlState::kDatatypeMismatch, std::string(fault)).at(leftmost_location(*value));
    if (value->type.oid == type.oid && is_call_of(*value, kDomainValueFunction))
        value = std::move(value->children[0]);
    const Oid from = value->type.oid;
    if (from == type_oid::kJsonb) return value;
    const char category = type_info(base_type(type).oid).category;
    const bool may_be_cut = category == 'S' || category == 'V';
    const CastContext context = may_be_cut ? CastContext::kAssignment : CastContext::kExplicit;
    if (coercer_.can_coerce(from, type.oid, context))
        return coercer_.coerce(std::move(value), base_type(type), context);
    Error refused =
        error(SqlState::kCannotCoerce, "cannot cast behavior expression of type {} to {}",
              format_type({from}), format_type({type.oid}))
            .at(value->location);
    if (!may_be_cut) return refused;
    return std::move(refused).hint(fmt::format(
        "You will need to explicitly cast the expression to type {}.", format_type({type.oid})));
}

Result<JsonBinder::Input> JsonBinder::bind_input(const ast::Expr& document,
                                                 ast::List<ast::FunctionArgument> passing) {
    Input input{TRY(coercer_.coerce(TRY(bind_expr(document)), {type_oid::kJsonb},
                                    CastContext::kExplicit, document.location))};
    for (const ast::FunctionArgument& value : passing) {
        input.names.emplace_back(value.name);
        input.passed.push_back(TRY(coercer_.resolve_unknown(TRY(bind_expr(*value.value)))));
    }
    return input;
}

Result<ExprPtr> JsonBinder::bind_path(const ast::Expr& syntax) {
    ExprPtr path = TRY(bind_expr(syntax));
    if (coercer_.can_coerce(path->type.oid, type_oid::kJsonpath, CastContext::kExplicit))
        return coercer_.coerce(std::move(path), {type_oid::kJsonpath}, CastContext::kExplicit);
    return error(SqlState::kDatatypeMismatch,
                 "JSON path expression must be of type jsonpath, not of type {}",
                 format_type({path->type.oid}))
        .at(leftmost_location(*path));
}

Result<ExprPtr> JsonBinder::bind(const ast::JsonQuery& query) {
    if (query.returning.format.is_given && query.function == ast::JsonQueryKind::kValue)
        return Error(SqlState::kSyntaxError,
                     "cannot specify FORMAT JSON in RETURNING clause of JSON_VALUE()")
            .at(query.returning.format.location);
    return bind_query(query, TRY(bind_input(*query.document, query.passing)));
}

Result<ExprPtr> JsonBinder::bind_query(ast::JsonQuery query, Input input) {
    constexpr Oid kResults[] = {type_oid::kBool, type_oid::kText, type_oid::kJsonb};
    const Type type =
        TRY(bind_returning(query.returning, kResults[static_cast<int>(query.function)]));
    const bool is_scalar = !is_json(base_type(type).oid) && !has_parts(type.oid);
    if (!query.column.empty() && !is_scalar && query.function == ast::JsonQueryKind::kValue)
        query.function = ast::JsonQueryKind::kQuery;
    const Form& form = form_of(query.function);
    TRY(check_behavior(form, query.on_empty, "ON EMPTY", query.column));
    TRY(check_behavior(form, query.on_error, "ON ERROR", query.column));
    const bool wraps = query.wrapper == ast::JsonWrapper::kConditional ||
                       query.wrapper == ast::JsonWrapper::kUnconditional;
    if (wraps && query.quotes == ast::JsonQuotes::kOmit)
        return Error(SqlState::kSyntaxError,
                     "SQL/JSON QUOTES behavior must not be specified when WITH WRAPPER is used")
            .at(query.location);

    JsonQueryOptions options{.on_empty = behavior_of(query.on_empty.kind),
                             .on_error = behavior_of(query.on_error.kind),
                             .omits_quotes = query.quotes == ast::JsonQuotes::kOmit,
                             .column = std::string(query.column),
                             .names = std::move(input.names)};
    if (query.function == ast::JsonQueryKind::kExists && query.on_error.kind == AstBehavior::kNone)
        options.on_error = Behavior::kFalse;
    if (wraps) {
        options.wrapper = query.wrapper == ast::JsonWrapper::kConditional
                              ? JsonQueryOptions::Wrapper::kConditional
                              : JsonQueryOptions::Wrapper::kAlways;
    }
    std::vector<ExprPtr> arguments;
    arguments.push_back(std::move(input.document));
    arguments.push_back(TRY(bind_path(*query.path)));
    arguments.push_back(make_constant(Value::text(options.text()), query.location));
    std::ranges::move(input.passed, std::back_inserter(arguments));
    for (const ast::JsonBehavior* behavior : {&query.on_empty, &query.on_error}) {
        if (behavior->kind == AstBehavior::kDefault)
            arguments.push_back(TRY(bind_default(*behavior, type)));
    }

    Oid function =
        form.function + (is_immutable(arguments, options, type) ? 0 : json_function::kStable);
    return make_function_call(
        {.function = Registry::instance().scalar(function), .sql_syntax = true}, type,
        std::move(arguments), query.location);
}

}  // namespace aerolith
