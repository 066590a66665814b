#include "planner/bind/call/arguments.h"

#include "planner/bind/call/named_notation.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/resolve.h"
#include "planner/bind/stored/stored_trees.h"
#include "planner/logical/make.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

/// Returns the default value of parameter `position` in a built-in signature, for example "1" for "x integer = 1".
std::string_view default_text(std::string_view signature, std::size_t position) {
    std::size_t open = signature.find('('), close = signature.rfind(')');
    std::string_view list = signature.substr(open + 1, close - open - 1);
    for (; position > 0; --position) list.remove_prefix(list.find(',') + 1);
    list = list.substr(0, list.find(','));
    std::string_view text = list.substr(list.find('=') + 1);
    while (text.starts_with(' ') || text.starts_with('\'')) text.remove_prefix(1);
    while (text.ends_with(' ') || text.ends_with('\'')) text.remove_suffix(1);
    return text;
}

const Signature& resolved_signature(const ResolvedCall& call) {
    if (call.scalar) return call.scalar->signature;
    if (call.aggregate) return call.aggregate->signature;
    return call.set ? call.set->signature : call.window->signature;
}

Result<ExprPtr> bind_parameter_default(BindContext& context, const ResolvedCall& call,
                                       std::size_t position) {
    if (const Routine* routine = call.routine())
        return bind_stored(context, *passed_parameters(*routine)[position]->default_value, nullptr,
                           {});
    const std::string_view text =
        call.scalar ? call.scalar->spec->signature : call.set->spec->signature;
    return context.coercer.coerce(make_constant(Value::of<std::string_view>(
                                      {type_oid::kUnknown}, default_text(text, position))),
                                  {resolved_signature(call).arguments[position]},
                                  CastContext::kImplicit);
}

/// Resolves the polymorphic types from the arguments and defaults together, and coerces both.
Status resolve_with_defaults(BindContext& context, ResolvedCall& resolved,
                             std::vector<ExprPtr>& arguments) {
    const Signature& signature = resolved_signature(resolved);
    std::vector<Oid> declared = signature.arguments, actual = type_oids_of(arguments);
    for (std::size_t i = 0; i < resolved.argument_types.size(); ++i)
        actual[resolved.position_of(i)] = resolved.argument_types[i];
    resolved.result = signature.result;
    if (!resolve_polymorphic(declared, resolved.result, actual))
        return error(
            SqlState::kDatatypeMismatch,
            "the arguments and defaults of function {} do not determine one polymorphic type",
            signature.name);
    for (std::size_t i = 0; i < arguments.size(); ++i)
        arguments[i] = TRY(context.coercer.coerce_argument(std::move(arguments[i]), declared[i]));
    return {};
}

/// Marks the named and omitted arguments. All keep their type and position, which determine the types of OUT parameters.
std::vector<ExprPtr> with_written_notation(const ResolvedCall& resolved,
                                           std::vector<ExprPtr> arguments) {
    std::vector<ExprPtr> marked;
    marked.reserve(arguments.size());
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        const Type type =
            arguments[i] ? arguments[i]->type : Type{resolved_signature(resolved).arguments[i]};
        marked.push_back(make_expr(ExprKind::kOmittedArgument, type, {}));
    }
    for (std::size_t i = 0; i < resolved.argument_types.size(); ++i) {
        const std::size_t at = resolved.position_of(i);
        if (resolved.names.empty() || resolved.names[i].empty()) {
            marked[at] = std::move(arguments[at]);
            continue;
        }
        marked[at]->kind = ExprKind::kNamedArgument;
        marked[at]->payload = FieldRef{i, std::string(resolved.names[i])};
        marked[at]->children.push_back(std::move(arguments[at]));
    }
    return marked;
}

Result<std::vector<ExprPtr>> coerce_and_gather(BindContext& context, const ResolvedCall& resolved,
                                               std::vector<ExprPtr> arguments) {
    std::vector<ExprPtr> converted, gathered;
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        ExprPtr argument = std::move(arguments[i]);
        Oid wanted = resolved.argument_types[i];
        // Keep the literal untyped: pg_typeof('a') must return unknown, and concat('a') is displayed without a cast.
        const bool stays = wanted == type_oid::kAny && argument->is_constant() && resolved.scalar &&
                           (resolved.scalar->signature.variadic_element == kInvalidOid ||
                            context.recorder.is_on());
        argument = stays ? std::move(argument)
                   : wanted == type_oid::kAny
                       ? TRY(context.coercer.resolve_unknown_literal(std::move(argument)))
                       : TRY(context.coercer.coerce_argument(std::move(argument), wanted));
        bool variadic =
            resolved.variadic_from >= 0 && i >= static_cast<std::size_t>(resolved.variadic_from);
        (variadic ? gathered : converted).push_back(std::move(argument));
    }
    if (resolved.variadic_from >= 0) {
        Oid array = type_info(resolved.variadic_element).array;
        if (array == kInvalidOid)
            return error(SqlState::kUndefinedObject, "could not find array type for data type {}",
                         format_type({resolved.variadic_element}));
        converted.push_back(make_expr(ExprKind::kArray, {array}, std::move(gathered)));
    }
    return converted;
}

}  // namespace

Result<std::vector<ExprPtr>> convert_arguments(BindContext& context, ResolvedCall& resolved,
                                               std::vector<ExprPtr> arguments) {
    if (!resolved.has_polymorphic_default)
        arguments = TRY(coerce_and_gather(context, resolved, std::move(arguments)));
    const std::size_t count = resolved_signature(resolved).arguments.size();
    const bool is_display = context.recorder.is_on();
    const bool adds_defaults = arguments.size() < count && (!is_display || resolved.routine());
    if (resolved.names.empty() && !adds_defaults) return arguments;
    std::vector<ExprPtr> ordered(count);
    for (std::size_t i = 0; i < arguments.size(); ++i)
        ordered[resolved.position_of(i)] = std::move(arguments[i]);
    for (std::size_t i = 0; i < count; ++i) {
        if (!ordered[i] && (!is_display || resolved.has_polymorphic_default))
            ordered[i] = TRY(bind_parameter_default(context, resolved, i));
    }
    if (resolved.has_polymorphic_default) TRY(resolve_with_defaults(context, resolved, ordered));
    if (is_display) return with_written_notation(resolved, std::move(ordered));
    return ordered;
}

}  // namespace aerolith
