#include "api/rest/calls.h"

#include <fmt/ranges.h>

#include "api/rest/codes.h"
#include "api/rest/expressions.h"
#include "security/digest.h"
#include "types/type.h"

namespace aerolith::api::rest {
namespace {

using Overloads = std::vector<const schema::Function*>;

Overloads overloads_where(const schema::Schema& profile, std::string_view name,
                          const auto& matches) {
    Overloads found;
    for (auto [at, end] = profile.functions.equal_range(name); at != end; ++at)
        if (matches(at->second)) found.push_back(&at->second);
    return found;
}

std::string signatures_text(const Overloads& functions) {
    std::vector<std::string> signatures;
    for (const schema::Function* function : functions) {
        std::vector<std::string> parameters;
        for (const schema::Parameter& parameter : function->parameters)
            parameters.push_back(parameter.name + " => " + parameter.type->display);
        signatures.push_back(fmt::format("{}.{}({})", function->schema, function->name,
                                         fmt::join(parameters, ", ")));
    }
    return fmt::format("{}", fmt::join(signatures, ", "));
}

Error ambiguous_call(const Overloads& functions) {
    return pgrst<203>("Could not choose the best candidate function between: " +
                      signatures_text(functions))
        .hint("Give the overloads different parameter names.");
}

bool takes_exactly(const schema::Function& function, const std::set<std::string>& names) {
    std::size_t given = 0;
    for (const schema::Parameter& parameter : function.parameters) {
        if (!parameter.name.empty() && names.contains(parameter.name))
            ++given;
        else if (!parameter.has_default)
            return false;
    }
    return given == names.size();
}

Sql argument_sql(const schema::Parameter& parameter, const Payload& arguments) {
    const Json& row = arguments.rows.items[0];
    const Json* value = find_member(row, parameter.name);
    Json repeated = Json::array();
    if (parameter.is_variadic && arguments.is_text) {
        for (const JsonMember& member : row.members)
            if (member.first == parameter.name) repeated.items.push_back(member.second);
        value = &repeated;
    }
    return compose("{} => {}::{}", Sql().name(parameter.name),
                   value_sql(value, *parameter.type, arguments.is_text), type_sql(*parameter.type));
}

/// In named notation, SQL finds a variadic function only if the last argument is marked VARIADIC and is at the
/// position of its parameter. That parameter need not be the variadic one.
Result<Sql> argument_list_sql(const schema::Function& function, const Payload& arguments) {
    Sql list;
    std::size_t remaining = arguments.keys.size();
    for (const schema::Parameter& parameter : function.parameters) {
        const bool is_variadic = function.parameters.back().is_variadic;
        if (arguments.keys.contains(parameter.name)) {
            list.separate(", ");
            if (--remaining == 0 && is_variadic) list.add("VARIADIC ");
            list.add(argument_sql(parameter, arguments));
        } else if (is_variadic && remaining > 0) {
            return pgrst<127>(
                       fmt::format("Cannot omit the argument '{}' of the variadic function {}.{}",
                                   parameter.name, function.schema, function.name))
                .hint("Only the last arguments of a variadic function can be omitted.");
        }
    }
    return list;
}

Call call_of(const schema::Function& function, const Sql& arguments) {
    return {&function, compose("{}({})", qualified(function), arguments)};
}

Call call_with_whole_body(const schema::Function& function, std::string_view body) {
    const schema::DataType& type = *function.parameters[0].type;
    std::string hex;
    if (type.base == type_oid::kBytea) body = hex = "\\x" + to_hex(body);
    return call_of(function, Sql().parameter(body).add("::").add(type_sql(type)));
}

}  // namespace

std::string_view whole_body_type(const schema::Function& function) {
    constexpr Oid kXml = 142;
    if (function.parameters.size() != 1 || !function.parameters[0].name.empty()) return {};
    switch (function.parameters[0].type->base) {
        case type_oid::kJson:
        case type_oid::kJsonb:
            return "application/json";
        case type_oid::kText:
            return "text/plain";
        case kXml:
            return "text/xml";
        case type_oid::kBytea:
            return "application/octet-stream";
        default:
            return {};
    }
}

Error function_not_found(const schema::Schema& profile, std::string_view name,
                         std::string_view arguments) {
    const Overloads others =
        overloads_where(profile, name, [](const schema::Function& f) { return f.can_execute; });
    return pgrst<202>(fmt::format("Could not find the function {}.{}{} in the schema cache",
                                  profile.name, name, arguments))
        .hint(others.empty() ? ""
                             : "Perhaps you meant to call the function " + signatures_text(others));
}

Result<Call> call_with_arguments(const schema::Schema& profile, std::string_view name,
                                 const Payload& arguments) {
    if (arguments.rows.items.size() != 1)
        return pgrst<102>("The arguments of a function must be one object");
    const Overloads found = overloads_where(
        profile, name, [&](const schema::Function& f) { return takes_exactly(f, arguments.keys); });
    if (found.empty())
        return function_not_found(profile, name,
                                  arguments.keys.empty()
                                      ? " without parameters"
                                      : fmt::format("({})", fmt::join(arguments.keys, ", ")));
    if (found.size() > 1) return ambiguous_call(found);
    const Sql list = TRY(argument_list_sql(*found[0], arguments));
    return call_of(*found[0], list);
}

Result<Call> call_with_body(const schema::Schema& profile, std::string_view name,
                            std::string_view type, std::string_view body,
                            std::span<const std::string> columns) {
    if (body.empty() && type == "application/json") body = "{}";
    Result<Payload> arguments =
        body.empty() ? Result<Payload>(payload_of({})) : parse_payload(type, body, columns);
    Result<Call> named = arguments.ok() ? call_with_arguments(profile, name, *arguments)
                                        : Result<Call>(arguments.take_error());
    if (named.ok() || named.error().state() == SqlState::kAmbiguousFunction || type.empty())
        return named;
    const Overloads found = overloads_where(
        profile, name, [&](const schema::Function& f) { return whole_body_type(f) == type; });
    if (found.empty()) return named;
    if (found.size() > 1) return ambiguous_call(found);
    return call_with_whole_body(*found[0], body);
}

}  // namespace aerolith::api::rest
