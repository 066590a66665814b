// int4send() and the other send functions, which return a value in the binary wire format.
#include <deque>

#include "functions/families.h"
#include "functions/type_functions.h"
#include "functions/vectorise.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

Status binary_form(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                   Vector& out) {
    const bool has_nulls = detail::propagate_nulls(arguments, count, out);
    const TypeInfo& type = type_info(arguments[0].type().oid);
    if (!type.send)
        return error(SqlState::kUndefinedFunction,
                     "no binary output function available for type {}", type.sql_name);
    std::string bytes;
    for (std::size_t row = 0; row < count; ++row) {
        if (has_nulls && out.is_null(row)) continue;
        bytes.clear();
        type.send(arguments[0].at(row), bytes);
        out.set(row, Datum::of<std::string_view>(bytes));
    }
    return {};
}

/// Builds a FunctionSpec for each send function in type_functions().
struct SendFunctions {
    SendFunctions() {
        for (const TypeFunction& function : type_functions()) {
            if (!function.name.ends_with("send")) continue;
            const auto argument = static_cast<Oid>(std::stoul(std::string(function.arguments)));
            const TypeInfo* type = find_type(argument);
            if (!type) continue;
            signatures.push_back(fmt::format("{}({}) -> bytea", function.name, type->sql_name));
            specs.push_back({.oid = function.oid,
                             .signature = signatures.back(),
                             .volatility = function.volatility,
                             .kernel = binary_form});
        }
    }
    std::deque<std::string> signatures;
    std::vector<FunctionSpec> specs;
};

}  // namespace

std::span<const FunctionSpec> send_functions() {
    static const auto* functions = new SendFunctions;
    return functions->specs;
}

}  // namespace aerolith
