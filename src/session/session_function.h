#pragma once

#include "catalog/native_code.h"
#include "functions/spec.h"
#include "session/backend/components.h"
#include "types/datetime/epoch.h"

// Adapters for the SQL functions that need the session, the catalog or the node. Such a function returns
// Result<Value>. Its parameters are the components that it uses (see component_of()) and, if it has SQL arguments,
// `const std::vector<Value>&`.
namespace aerolith {

/// Returns argument number `at` as an OID.
inline Oid oid_at(std::span<const Value> arguments, std::size_t at) {
    return static_cast<Oid>(arguments[at].as<std::int32_t>());
}
/// Returns a value of the type oid, or of an alias such as regclass.
inline Value oid_value(Oid oid, Oid type = type_oid::kOid) {
    return Value::of({type}, static_cast<std::int32_t>(oid));
}
/// Returns the timestamptz of a time in microseconds since 1970.
inline Value unix_time_value(std::int64_t micros) {
    return Value::of<std::int64_t>({type_oid::kTimestamptz}, micros - kUnixMicrosAt2000);
}
/// Returns a value of the type pg_lsn.
inline Value lsn_value(std::uint64_t position) {
    return Value::of({type_oid::kPgLsn}, static_cast<std::int64_t>(position));
}
/// Returns a NULL of type text.
inline Value no_text() {
    return Value::null({type_oid::kText});
}
/// Returns the result of a function that returns void.
inline Value void_value() {
    return Value::of<std::string_view>({type_oid::kVoid}, "");
}

using SessionCall = Result<Value> (*)(Backend& session, const std::vector<Value>& arguments);

/// Calls `call` for each row. If `is_strict`, a row with a NULL argument yields NULL without a call.
Status call_for_each_row(SessionCall call, bool is_strict, EvalContext& context,
                         std::span<const Vector> arguments, std::size_t count, Vector& out);

/// The ScalarKernel that passes each row's arguments, including NULLs, to `call`.
template <auto call>
Status session_kernel(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                      Vector& out) {
    return call_for_each_row(with_components<call>, false, context, arguments, count, out);
}
/// Like session_kernel(), for a strict function.
template <auto call>
Status strict_session_kernel(EvalContext& context, std::span<const Vector> arguments,
                             std::size_t count, Vector& out) {
    return call_for_each_row(with_components<call>, true, context, arguments, count, out);
}

/// Defines a strict SQL function that `call` implements.
template <auto call>
constexpr FunctionSpec stable_call(Oid oid, std::string_view signature,
                                   std::string_view summary = {},
                                   FunctionSpec::Example example = {}) {
    return stable(function(oid, signature, strict_session_kernel<call>, summary, example));
}
template <auto call>
constexpr FunctionSpec volatile_call(Oid oid, std::string_view signature,
                                     std::string_view summary = {}) {
    return volatile_(function(oid, signature, strict_session_kernel<call>, summary));
}
/// Defines a volatile, strict function of an extension that `call` implements.
template <auto call>
NativeFunction extension_call(std::string declaration) {
    return {std::move(declaration), strict_session_kernel<call>, {}, NativeFunction::kVolatile};
}

using SetRows = Result<std::unique_ptr<SetSource>>;
using SetColumn = std::pair<std::string_view, Oid>;

/// Implements SetFunctionSpec::open with a function that takes components and `std::span<const Value>`.
template <auto open>
SetRows open_in_session(EvalContext& context, std::span<const Value> arguments) {
    return call_with_components(open, *TRY(context.session()), arguments);
}
/// Defines a set-returning SQL function with open_in_session().
template <auto open>
constexpr SetFunctionSpec session_set(Oid oid, std::string_view signature, std::string_view summary,
                                      std::span<const SetColumn> columns = {},
                                      Volatility volatility = Volatility::kVolatile,
                                      Nulls nulls = Nulls::kReturnNull) {
    return {.oid = oid,
            .signature = signature,
            .summary = summary,
            .columns = columns,
            .volatility = volatility,
            .nulls = nulls,
            .open = open_in_session<open>};
}

}  // namespace aerolith
