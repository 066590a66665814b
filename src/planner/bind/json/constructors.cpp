#include "planner/bind/context/bind_context.h"
#include "planner/bind/json/json_binder.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

using CallForm = ast::JsonCall::Form;

bool holds_json_text(Oid type) {
    type = base_type({type}).oid;
    return JsonBinder::is_json(type) || is_string_type(type) || type == type_oid::kBytea ||
           type == type_oid::kUnknown;
}

/// Checks the operand type of a construct that parses JSON text.
Status check_json_operand(const ast::JsonCall& syntax, const Expr& call) {
    const Oid type = call.children[0]->type.oid;
    const int location = call.children[0]->location;
    if (!syntax.format.encoding.empty() && type != type_oid::kBytea)
        return Error(SqlState::kDatatypeMismatch,
                     "JSON ENCODING clause is only allowed for bytea input type")
            .at(syntax.format.location);
    if (syntax.form == CallForm::kParse && call.children[1]->value().as<bool>()) {
        const bool is_formatted =
            syntax.call->as<ast::FunctionCall>().arguments[0].value->is<ast::JsonCall>();
        if (!holds_json_text(type) || (JsonBinder::is_json(type) && !is_formatted))
            return Error(SqlState::kDatatypeMismatch,
                         "cannot use non-string types with WITH UNIQUE KEYS clause")
                .at(syntax.location);
    }
    if (holds_json_text(type)) return {};
    if (syntax.form == CallForm::kTest)
        return error(SqlState::kDatatypeMismatch, "cannot use type {} in IS JSON predicate",
                     format_type({type}));
    if (syntax.form == CallForm::kParse)
        return error(SqlState::kCannotCoerce, "cannot cast type {} to json", format_type({type}))
            .at(location);
    const bool is_explicit = syntax.form == CallForm::kFormat;
    return error(SqlState::kDatatypeMismatch,
                 "cannot use non-string types with {} FORMAT JSON clause",
                 is_explicit ? "explicit" : "implicit")
        .at(is_explicit ? syntax.format.location : location);
}

}  // namespace

Result<Type> JsonBinder::bind_returning(const ast::JsonReturning& returning, Oid otherwise) {
    if (!returning.type) return Type{otherwise};
    const Type type = TRY(context_.names.bind_type_name(*returning.type));
    if (type_info(type.oid).kind == 'p')
        return Error(SqlState::kFeatureNotSupported,
                     "returning pseudo-types is not supported in SQL/JSON functions");
    if (returning.format.is_given && !holds_json_text(type.oid))
        return Error(SqlState::kFeatureNotSupported,
                     "cannot use JSON format with non-string output types")
            .at(returning.format.location);
    if (!returning.format.encoding.empty() && type.oid != type_oid::kBytea)
        return Error(SqlState::kFeatureNotSupported,
                     "cannot set JSON encoding for non-bytea output types")
            .at(returning.format.location);
    return type;
}

Result<ExprPtr> JsonBinder::bind(const ast::JsonCall& syntax) {
    ExprPtr call = TRY(bind_expr(*syntax.call));
    if (syntax.form == CallForm::kArrayOfQuery) return call;
    if (syntax.form == CallForm::kContainer) return with_result(syntax, std::move(call));
    if (syntax.form != CallForm::kScalar) TRY(check_json_operand(syntax, *call));
    ExprPtr& operand = call->children[0];
    const bool takes_text =
        syntax.form == CallForm::kFormat || syntax.form == CallForm::kScalar ||
        syntax.form == CallForm::kTest ||
        (syntax.form == CallForm::kParse && call->children[1]->value().as<bool>());
    if (operand->type.oid == type_oid::kUnknown)
        operand = TRY(coercer_.coerce(std::move(operand),
                                      {takes_text ? type_oid::kText : type_oid::kJson},
                                      CastContext::kImplicit));
    if (syntax.form == CallForm::kFormat && is_json(operand->type.oid)) return std::move(operand);
    if (syntax.form == CallForm::kSerialize) return with_result(syntax, std::move(call));
    return call;
}

/// Coerces `call` to its RETURNING type. Without RETURNING, an object or array is jsonb if any argument is jsonb.
Result<ExprPtr> JsonBinder::with_result(const ast::JsonCall& syntax, ExprPtr call) {
    const bool serializes = syntax.form == CallForm::kSerialize;
    const bool has_jsonb = std::ranges::any_of(
        call->children, [](const ExprPtr& part) { return part->type.oid == type_oid::kJsonb; });
    const Type type = TRY(bind_returning(
        syntax.returning, has_jsonb && !serializes ? type_oid::kJsonb : call->type.oid));
    if (serializes && (!holds_json_text(type.oid) || is_json(type.oid)))
        return error(SqlState::kDatatypeMismatch,
                     "cannot use type {} in RETURNING clause of JSON_SERIALIZE()",
                     format_type({type.oid}))
            .hint("Try returning a string type or bytea.");
    // An aggregate that belongs to an outer query is a column reference here, whose type must not change.
    if (holds_json_text(type.oid) && call->kind != ExprKind::kColumn) call->type = base_type(type);
    return coercer_.coerce(std::move(call), type, CastContext::kAssignment, syntax.location);
}

}  // namespace aerolith
