#pragma once

#include "functions/spec.h"
#include "session/backend/components.h"

// Adapters for the SQL functions that need the session, the catalog or the node. Such a function returns
// Result<Value>. Its parameters are the components that it uses (see component_of()) and, if it has SQL arguments,
// `const std::vector<Value>&`.
namespace aerolith {

/// Returns argument number `at` as an OID.
inline Oid oid_at(const std::vector<Value>& arguments, std::size_t at) {
    return static_cast<Oid>(arguments[at].as<std::int32_t>());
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

/// Implements SetFunctionSpec::open with a function that takes components and `std::span<const Value>`.
template <auto open>
Result<std::unique_ptr<SetSource>> open_in_session(EvalContext& context,
                                                   std::span<const Value> arguments) {
    return call_with_components(open, *TRY(context.session()), arguments);
}

/// Returns the rows of a function that computes one cell at a time. Called with the SQL arguments alone, `call` returns
/// the number of rows. Called with a row index and a column index appended, it returns the value of that cell.
std::unique_ptr<SetSource> cell_rows(SessionCall call, std::span<const Value> arguments);

/// Implements SetFunctionSpec::open with cell_rows().
template <auto call>
Result<std::unique_ptr<SetSource>> open_cell_rows(EvalContext&, std::span<const Value> arguments) {
    return cell_rows(with_components<call>, arguments);
}

}  // namespace aerolith
