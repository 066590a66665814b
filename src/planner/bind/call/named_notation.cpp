#include "planner/bind/call/named_notation.h"

#include "common/stop_point.h"
#include "functions/registry.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

std::vector<std::string_view> declared_parameter_names(Oid function, const Routine* routine) {
    std::vector<std::string_view> names;
    if (routine) {
        for (const FunctionParameter* parameter : passed_parameters(*routine))
            names.push_back(parameter->name);
        return names;
    }
    std::string_view rest = Registry::instance().argument_names(function);
    while (!rest.empty()) {
        names.push_back(rest.substr(0, rest.find(',')));
        rest.remove_prefix(std::min(rest.size(), names.back().size() + 1));
    }
    return names;
}

}  // namespace

bool has_named_arguments(const ast::FunctionCall& call) {
    return std::ranges::any_of(call.arguments, [](const ast::FunctionArgument& argument) {
        return !argument.name.empty();
    });
}

Result<std::vector<std::string_view>> written_argument_names(const ast::FunctionCall& call) {
    std::vector<std::string_view> names;
    if (!has_named_arguments(call)) return names;
    for (const ast::FunctionArgument& argument : call.arguments) {
        stop_point();
        if (argument.name.empty() && !names.empty() && !names.back().empty())
            return Error(SqlState::kSyntaxError, "positional argument cannot follow named argument")
                .at(argument.value->location);
        if (!argument.name.empty() && std::ranges::count(names, argument.name) > 0)
            return error(SqlState::kSyntaxError, "argument name \"{}\" used more than once",
                         argument.name)
                .at(argument.location);
        names.push_back(argument.name);
    }
    return names;
}

std::vector<const FunctionParameter*> passed_parameters(const Routine& routine) {
    std::vector<const FunctionParameter*> passed;
    for (const FunctionParameter& parameter : routine.descriptor.parameters)
        if (parameter.is_input() || routine.is_procedure()) passed.push_back(&parameter);
    return passed;
}

std::optional<std::vector<std::size_t>> match_argument_names(
    std::span<const std::string_view> names, Oid function, const Signature& signature,
    const Routine* routine) {
    const std::vector<std::string_view> declared = declared_parameter_names(function, routine);
    if (declared.size() != signature.arguments.size()) return std::nullopt;
    std::vector<std::size_t> positions;
    for (std::string_view name : names) {
        const std::size_t position =
            name.empty()
                ? positions.size()
                : static_cast<std::size_t>(std::ranges::find(declared, name) - declared.begin());
        if (position >= declared.size() || std::ranges::count(positions, position) > 0)
            return std::nullopt;
        positions.push_back(position);
    }
    for (std::size_t i = 0; i + signature.defaults < declared.size(); ++i)
        if (std::ranges::count(positions, i) == 0) return std::nullopt;
    return positions;
}

std::string call_signature_text(std::string_view schema, std::string_view name,
                                std::span<const Oid> types,
                                std::span<const std::string_view> names) {
    std::string text = fmt::format("{}{}{}(", schema, schema.empty() ? "" : ".", name);
    for (std::size_t i = 0; i < types.size(); ++i) {
        if (i) text += ", ";
        if (i < names.size() && !names[i].empty()) text.append(names[i]).append(" => ");
        text += types[i] == type_oid::kUnknown ? "unknown" : format_type({types[i]});
    }
    return text + ')';
}

}  // namespace aerolith
