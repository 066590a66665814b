// Prints the arguments of a call as they were written. See convert_arguments() for their bound form.
#include "planner/bind/resolve.h"
#include "planner/deparse/deparser.h"

namespace aerolith {
namespace {

std::vector<const Expr*> arguments_as_written(const std::vector<ExprPtr>& arguments) {
    std::vector<const Expr*> written(arguments.size());
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        const Expr& argument = *arguments[i];
        if (argument.kind == ExprKind::kNamedArgument)
            written[argument.get<FieldRef>().position] = &argument;
        else if (argument.kind != ExprKind::kOmittedArgument)
            written[i] = &argument;
    }
    std::erase(written, nullptr);
    return written;
}

bool has_argument_of_kind(const std::vector<ExprPtr>& arguments, ExprKind kind) {
    return std::ranges::any_of(arguments,
                               [&](const ExprPtr& argument) { return argument->kind == kind; });
}

}  // namespace

void Deparser::put_called_name(const Signature& function, const Routine* routine,
                               const std::vector<ExprPtr>& arguments, bool is_variadic) {
    const bool is_named = has_argument_of_kind(arguments, ExprKind::kNamedArgument);
    if (!routine || !(is_named || has_argument_of_kind(arguments, ExprKind::kOmittedArgument)))
        return put_name(function, routine);
    std::vector<Oid> types;
    std::vector<std::string_view> names;
    for (const Expr* argument : arguments_as_written(arguments)) {
        types.push_back(argument->type.oid);
        if (is_named) names.emplace_back();
        if (argument->kind == ExprKind::kNamedArgument)
            names.back() = argument->get<FieldRef>().name;
    }
    if (RoutineScope{names_.catalog, names_.search_path}.finds(*routine, types, names, is_variadic))
        out_ += names_.quoted(routine->descriptor.name);
    else
        out_ += CatalogNames{names_.catalog, {}, names_.quotes_all}.routine(routine->descriptor);
}

void Deparser::put_arguments(const std::vector<ExprPtr>& arguments, bool is_variadic) {
    const std::vector<const Expr*> written = arguments_as_written(arguments);
    for (const Expr* argument : written) {
        if (argument != written.front()) out_ += ", ";
        if (is_variadic && argument == written.back()) out_ += "VARIADIC ";
        const bool is_named = argument->kind == ExprKind::kNamedArgument;
        if (is_named) out_ += names_.quoted(argument->get<FieldRef>().name) + " => ";
        put(is_named ? *argument->children.front() : *argument, true);
    }
}

void Deparser::put_set_call(const SetFunction& function, const std::vector<ExprPtr>& arguments) {
    // The binder has gathered the variadic arguments into one array. Named notation always needs the keyword.
    const Oid element = function.signature.variadic_element;
    const bool is_variadic = element != kInvalidOid && element != type_oid::kAny &&
                             (has_argument_of_kind(arguments, ExprKind::kNamedArgument) ||
                              !has_argument_of_kind(arguments, ExprKind::kOmittedArgument));
    if (function.spec->takes_definitions && !function.routine)
        out_ += function.signature.name;
    else
        put_called_name(function.signature, function.routine, arguments, is_variadic);
    out_ += '(';
    put_arguments(arguments, is_variadic);
    out_ += ')';
}

}  // namespace aerolith
