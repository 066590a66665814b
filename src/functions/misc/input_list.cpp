#include "functions/eval_context.h"
#include "functions/families.h"
#include "functions/misc/input_errors.h"
#include "functions/set/value_rows.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

Result<Type> type_for_input(std::string_view name, EvalContext& context) {
    std::string unused;
    const Datum oid = TRY(type_info(type_oid::kRegtype).parse(name, -1, context.format(), unused));
    constexpr Oid kToRegtypemod = 15801;
    const Value typmod = TRY(context.call_built_in(kToRegtypemod, {Value::text(name)}));
    if (typmod.is_null())
        return error(SqlState::kUndefinedObject, "type \"{}\" does not exist", name);
    return Type{static_cast<Oid>(oid.as<std::int32_t>()), typmod.as<std::int32_t>()};
}

Result<std::optional<Error>> input_error_of(std::string_view text, Type type,
                                            EvalContext& context) {
    const TypeInfo& info = type_info(type.oid);
    if (!info.parse)
        return error(SqlState::kFeatureNotSupported, "cannot accept a value of type {}", info.name);
    Result<Value> parsed = parse_typed(text, type, context.format());
    if (parsed.ok()) return domain_violation(*parsed, context);
    if (!is_invalid_input(parsed.error())) return parsed.take_error();
    return std::optional(parsed.take_error());
}

Status input_is_valid(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                      Vector& out) {
    detail::propagate_nulls(arguments, count, out);
    std::optional<std::string_view> resolved;
    Type type;
    for (std::size_t row = 0; row < count; ++row) {
        if (out.is_null(row)) continue;
        const auto name = arguments[1].at(row).as<std::string_view>();
        if (std::exchange(resolved, name) != name) type = TRY(type_for_input(name, context));
        out.data<bool>()[row] =
            !TRY(input_error_of(arguments[0].at(row).as<std::string_view>(), type, context));
    }
    return {};
}

Result<std::unique_ptr<SetSource>> open_input_error(EvalContext& context,
                                                    std::span<const Value> arguments) {
    const Type type = TRY(type_for_input(arguments[1].as<std::string_view>(), context));
    std::array<std::string_view, 4> fields;
    const auto failure = TRY(input_error_of(arguments[0].as<std::string_view>(), type, context));
    if (failure)
        fields = {failure->message(), failure->diagnostic().detail, failure->diagnostic().hint,
                  sqlstate_code(failure->state())};
    PendingRows rows(1);
    for (const std::string_view field : fields)
        rows[0].push_back(field.empty() ? Value::null({type_oid::kText}) : Value::text(field));
    return listed_rows(std::move(rows));
}

std::optional<std::int32_t> base_type_of_domain(std::int32_t type) {
    if (!find_type(static_cast<Oid>(type))) return std::nullopt;
    return static_cast<std::int32_t>(base_type({static_cast<Oid>(type)}).oid);
}

constexpr FunctionSpec kInputFunctions[] = {
    stable(function(15800, "pg_input_is_valid(text, text) -> boolean", input_is_valid,
                    "Tests whether a string is valid input for the named type.",
                    {"SELECT pg_input_is_valid('42000', 'smallint')", "f"})),
    stable(function(15802, "pg_basetype(regtype) -> regtype", vectorise<base_type_of_domain>,
                    "Base type of a domain; any other type is returned unchanged.")),
};

constexpr std::pair<std::string_view, Oid> kInputErrorColumns[] = {
    {"message", type_oid::kText},
    {"detail", type_oid::kText},
    {"hint", type_oid::kText},
    {"sql_error_code", type_oid::kText}};

constexpr SetFunctionSpec kInputSets[] = {
    {.oid = 15803,
     .signature = "pg_input_error_info(text, text) -> setof record",
     .summary = "Error that a string causes as input for the named type, or a row of nulls.",
     .columns = kInputErrorColumns,
     .volatility = Volatility::kStable,
     .open = open_input_error},
};

}  // namespace

bool is_invalid_input(const Error& error) {
    // Data exceptions, and the syntax and lookup errors of types such as tsquery and regclass.
    const std::string_view code = sqlstate_code(error.state());
    return code.starts_with("22") || code.starts_with("3F") ||
           (code.starts_with("42") && error.state() != SqlState::kInsufficientPrivilege);
}

Result<std::optional<Error>> domain_violation(const Value& value, EvalContext& context) {
    const Oid type = value.type().oid;
    Status checked = type < kFirstCatalogType
                         ? Status()
                         : context.check_domain(type, Vector::constant(value), 1);
    if (checked.ok()) return std::optional<Error>();
    // An error of a function in the constraint has a context. That function may have left partial changes.
    Error failure = checked.take_error();
    if (!sqlstate_code(failure.state()).starts_with("23") || !failure.diagnostic().context.empty())
        return failure;
    return std::optional(std::move(failure));
}

std::span<const FunctionSpec> input_functions() {
    return kInputFunctions;
}

std::span<const SetFunctionSpec> input_set_functions() {
    return kInputSets;
}

}  // namespace aerolith
