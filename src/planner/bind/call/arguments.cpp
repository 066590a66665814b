#include "planner/bind/call/arguments.h"

#include "functions/registry.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/polymorphic.h"
#include "planner/bind/resolve.h"
#include "planner/bind/stored/stored_trees.h"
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

Result<ExprPtr> bind_stored_default(BindContext& context, const FunctionParameter& parameter) {
    return bind_stored(context, *parameter.default_value, nullptr, {});
}

/// Returns the user-defined functions whose parameter names may order the call's arguments.
std::vector<RoutinePtr> routines_for_names(BindContext& context, const ast::FunctionCall& call,
                                           const std::string& key) {
    const Catalog& catalog = context.environment.catalog;
    if (!context.symbols.is_replaying())
        return RoutineScope{catalog, context.environment.search_path}.named(
            call.name.qualified() ? call.name.parts[0] : std::string_view{}, call.name.base());
    RoutinePtr known = catalog.routines().find(context.symbols.find(key));
    return known ? std::vector{std::move(known)} : std::vector<RoutinePtr>();
}

/// The default of a polymorphic parameter takes part in deciding the types of the call.
Status add_stored_defaults(BindContext& context, const Routine& routine, const Signature& signature,
                           ResolvedCall& resolved, std::vector<ExprPtr>& arguments) {
    const std::size_t given = arguments.size();
    const bool decides =
        std::ranges::any_of(std::span(signature.arguments).subspan(given), is_polymorphic);
    if (context.recorder.is_on() && !decides) return {};
    std::size_t position = 0;
    for (const FunctionParameter& parameter : routine.descriptor.parameters)
        if ((parameter.is_input() || routine.is_procedure()) && position++ >= given)
            arguments.push_back(TRY(bind_stored_default(context, parameter)));
    if (!decides) return {};
    std::vector<Oid> declared = signature.arguments, actual;
    actual.reserve(arguments.size());
    for (const ExprPtr& argument : arguments) actual.push_back(argument->type.oid);
    resolved.result = signature.result;
    if (!resolve_polymorphic(declared, resolved.result, actual))
        return error(
            SqlState::kDatatypeMismatch,
            "the arguments and defaults of function {} do not determine one polymorphic type",
            routine.descriptor.name);
    for (std::size_t i = 0; i < arguments.size(); ++i)
        arguments[i] = TRY(context.coercer.coerce_argument(std::move(arguments[i]), declared[i]));
    if (context.recorder.is_on()) arguments.resize(given);
    return {};
}

/// Arguments left out take the defaults of the signature.
Status add_default_arguments(BindContext& context, ResolvedCall& resolved,
                             std::vector<ExprPtr>& arguments) {
    const Signature* signature = resolved.scalar ? &resolved.scalar->signature
                                 : resolved.set  ? &resolved.set->signature
                                                 : nullptr;
    if (!signature || signature->defaults == 0 || resolved.variadic_from >= 0) return {};
    if (const Routine* routine = resolved.scalar ? resolved.scalar->routine : resolved.set->routine)
        return add_stored_defaults(context, *routine, *signature, resolved, arguments);
    if (context.recorder.is_on()) return {};
    std::string_view text =
        resolved.scalar ? resolved.scalar->spec->signature : resolved.set->spec->signature;
    while (arguments.size() < signature->arguments.size()) {
        std::size_t position = arguments.size();
        ExprPtr value = make_constant(
            Value::of<std::string_view>({type_oid::kUnknown}, default_text(text, position)));
        arguments.push_back(TRY(context.coercer.coerce(
            std::move(value), {signature->arguments[position]}, CastContext::kImplicit)));
    }
    return {};
}

}  // namespace

Status order_named_arguments(BindContext& context, const ast::FunctionCall& call,
                             std::vector<ExprPtr>& arguments) {
    std::size_t positional = 0;
    for (const ast::FunctionArgument& argument : call.arguments) {
        if (argument.name.empty() && &argument != &call.arguments[positional++])
            return Error(SqlState::kSyntaxError, "positional argument cannot follow named argument")
                .at(argument.value->location);
        for (const ast::FunctionArgument& other : call.arguments) {
            if (&other < &argument && !argument.name.empty() && other.name == argument.name) {
                return error(SqlState::kSyntaxError, "argument name \"{}\" used more than once",
                             argument.name)
                    .at(argument.location);
            }
        }
    }
    if (positional == arguments.size()) return {};
    // Returns whether the call matches the parameter `names`, and if so reorders the arguments.
    auto order_as =
        [&](const std::vector<std::string_view>& names, const Signature& function,
            const std::function<Result<ExprPtr>(std::size_t)>& default_of) -> Result<bool> {
        std::vector<const ExprPtr*> places(names.size(), nullptr);
        bool fits = positional <= names.size();
        for (std::size_t i = 0; i < call.arguments.size() && fits; ++i) {
            auto at = i < positional
                          ? i
                          : static_cast<std::size_t>(
                                std::ranges::find(names, call.arguments[i].name) - names.begin());
            fits = at < names.size() && !places[at] &&
                   context.coercer.can_coerce(base_type(arguments[i]->type).oid,
                                              function.arguments[at], CastContext::kImplicit);
            if (fits) places[at] = &arguments[i];
        }
        std::vector<ExprPtr> ordered;
        for (std::size_t i = 0; i < places.size() && fits; ++i) {
            fits = places[i] || i + function.defaults >= names.size();
            if (!fits) break;
            ordered.push_back(places[i] ? (*places[i])->clone() : TRY(default_of(i)));
        }
        if (fits) arguments = std::move(ordered);
        return fits;
    };
    auto order_for = [&](const auto& function) -> Result<bool> {
        std::vector<std::string_view> names;
        std::string_view rest = Registry::instance().argument_names(function.spec->oid);
        while (!rest.empty()) {
            names.push_back(rest.substr(0, rest.find(',')));
            rest.remove_prefix(std::min(rest.size(), names.back().size() + 1));
        }
        if (names.size() != function.signature.arguments.size()) return false;
        return order_as(names, function.signature, [&](std::size_t i) -> Result<ExprPtr> {
            return make_constant(Value::of<std::string_view>(
                {type_oid::kUnknown}, default_text(function.spec->signature, i)));
        });
    };
    const Registry& registry = Registry::instance();
    for (const ScalarFunction* function : registry.scalars(call.name.base()))
        if (TRY(order_for(*function))) return {};
    for (const SetFunction* function : registry.sets(call.name.base()))
        if (TRY(order_for(*function))) return {};
    std::vector<std::string_view> symbol(call.name.parts.begin(), call.name.parts.end());
    std::vector<Oid> types;
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        symbol.push_back(call.arguments[i].name);
        types.push_back(arguments[i]->type.oid);
    }
    const std::string key = context.symbols.key(Symbols::Kind::kNamedArguments, symbol, types);
    for (const RoutinePtr& routine : routines_for_names(context, call, key)) {
        std::vector<const FunctionParameter*> inputs;
        std::vector<std::string_view> names;
        for (const FunctionParameter& parameter : routine->descriptor.parameters) {
            if (!parameter.is_input() && !routine->is_procedure()) continue;
            inputs.push_back(&parameter);
            names.push_back(parameter.name);
        }
        if (TRY(order_as(names, routine->scalar.signature, [&](std::size_t i) {
                return bind_stored_default(context, *inputs[i]);
            }))) {
            context.symbols.note(key, routine->descriptor.oid);
            return {};
        }
    }
    std::string signature;
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        Oid type = arguments[i]->type.oid;
        signature += fmt::format("{}{}{}{}", i ? ", " : "", call.arguments[i].name,
                                 call.arguments[i].name.empty() ? "" : " => ",
                                 type == type_oid::kUnknown ? "unknown" : format_type({type}));
    }
    return error(SqlState::kUndefinedFunction, "function {}({}) does not exist", call.name.base(),
                 signature)
        .hint(
            "No function matches the given name and argument types. You might need to add explicit "
            "type casts.")
        .at(call.location);
}

Result<std::vector<ExprPtr>> convert_arguments(BindContext& context, ResolvedCall& resolved,
                                               std::vector<ExprPtr> arguments) {
    std::vector<ExprPtr> converted, gathered;
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        ExprPtr argument = std::move(arguments[i]);
        Oid wanted = resolved.argument_types[i];
        // Keep the literal untyped: pg_typeof('a') must return unknown.
        const bool stays = wanted == type_oid::kAny && argument->is_constant() && resolved.scalar &&
                           resolved.scalar->signature.variadic_element == kInvalidOid;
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
    TRY(add_default_arguments(context, resolved, converted));
    return converted;
}

}  // namespace aerolith
