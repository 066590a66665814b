// The input, output and send functions of the built-in types, such as int4in(), int4out() and int4send().
#include <deque>

#include "functions/families.h"
#include "functions/type_functions.h"
#include "functions/vectorise.h"
#include "types/array/array.h"
#include "types/text/database_encoding.h"
#include "types/text/wire_text.h"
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
    const Encoding& encoding = database_conversion();
    std::string bytes;
    for (std::size_t row = 0; row < count; ++row) {
        if (has_nulls && out.is_null(row)) continue;
        bytes.clear();
        type.send(arguments[0].at(row), bytes);
        if (!encoding.is_utf8())
            TRY(convert_wire_value(encode_text, encoding, type, std::exchange(bytes, {}), bytes));
        out.set(row, Datum::of<std::string_view>(bytes));
    }
    return {};
}

Status call_type_output(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                        Vector& out) {
    detail::propagate_nulls(arguments, count, out);
    const TypeInfo& type = type_info(arguments[0].type().oid);
    for (std::size_t row = 0; row < count; ++row) {
        if (out.is_null(row)) continue;
        if (!type.print)
            return error(SqlState::kFeatureNotSupported, "cannot display a value of type {}",
                         type.name);
        std::string text;
        type.print(arguments[0].at(row), context.format(), text);
        out.set(row, Datum::of<std::string_view>(text));
    }
    return {};
}

Status call_type_input(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                       Vector& out) {
    detail::propagate_nulls(arguments, count, out);
    const TypeInfo& type = type_info(out.type().oid);
    for (std::size_t row = 0; row < count; ++row) {
        if (out.is_null(row)) continue;
        std::string bytes;
        const Datum scalar = TRY(
            type.parse(arguments[0].at(row).as<std::string_view>(), -1, context.format(), bytes));
        out.set(row, type.result_datum(scalar, bytes));
    }
    return {};
}

template <Oid type>
Result<std::int32_t> read_type_modifier(std::string_view array) {
    std::vector<std::int32_t> numbers;
    for (auto element = ArrayView(array).elements(); element.next();) {
        if (element.is_null())
            return Error(SqlState::kNullValueNotAllowed, "typmod array must not contain nulls");
        std::string unused;
        const Datum number =
            TRY(type_info(type_oid::kInt4)
                    .parse(element.datum().as<std::string_view>(), -1, {}, unused));
        numbers.push_back(number.as<std::int32_t>());
    }
    if (numbers.empty()) return Error(SqlState::kInvalidParameterValue, "invalid type modifier");
    return type_info(type).parse_typmod(numbers);
}

/// Returns the kernel of `function` if it is the type modifier input function of one of the types, and otherwise null.
template <Oid type, Oid... others>
ScalarKernel type_modifier_kernel(Oid function) {
    if (find_type_io(type)->modifiers_in == function) return vectorise<read_type_modifier<type>>;
    if constexpr (sizeof...(others) > 0) return type_modifier_kernel<others...>(function);
    return nullptr;
}

/// Returns null for a function that cannot be called from SQL.
ScalarKernel type_io_kernel(const TypeFunction& function, const TypeInfo& argument,
                            const TypeInfo& result) {
    if (function.name.ends_with("send")) return binary_form;
    if (function.name.ends_with("typmodin")) {
        constexpr Oid kBitVarying = 1562;
        return type_modifier_kernel<type_oid::kBit, kBitVarying, type_oid::kBpchar,
                                    type_oid::kVarchar, type_oid::kNumeric, type_oid::kTime,
                                    type_oid::kTimetz, type_oid::kTimestamp, type_oid::kTimestamptz,
                                    type_oid::kInterval>(function.oid);
    }
    if (function.name.ends_with("out") && !function.name.ends_with("typmodout") &&
        argument.name != "internal")
        return call_type_output;
    const TypeIo* io = find_type_io(result.oid);
    return io && io->input == function.oid && result.parse && result.kind == 'b' ? call_type_input
                                                                                 : nullptr;
}

/// Builds a FunctionSpec for the functions in type_functions() that take one argument.
struct TypeIoFunctions {
    TypeIoFunctions() {
        for (const TypeFunction& function : type_functions()) {
            if (function.arguments.empty() ||
                function.arguments.find(' ') != std::string_view::npos)
                continue;
            const TypeInfo* argument =
                find_type(static_cast<Oid>(std::stoul(std::string(function.arguments))));
            const TypeInfo* result = find_type(function.result);
            const ScalarKernel kernel =
                argument && result ? type_io_kernel(function, *argument, *result) : nullptr;
            if (!kernel) continue;
            signatures.push_back(
                fmt::format("{}({}) -> {}", function.name, argument->sql_name, result->sql_name));
            specs.push_back({.oid = function.oid,
                             .signature = signatures.back(),
                             .volatility = function.volatility,
                             .kernel = kernel});
        }
    }
    std::deque<std::string> signatures;
    std::vector<FunctionSpec> specs;
};

}  // namespace

std::span<const FunctionSpec> type_io_functions() {
    static const auto* functions = new TypeIoFunctions;
    return functions->specs;
}

}  // namespace aerolith
