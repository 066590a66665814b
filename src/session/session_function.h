#pragma once

#include "functions/spec.h"
#include "session/backend/backend.h"

// Adapters for the SQL functions that need the session, the catalog or the node. Such a function has the form
// `Result<Value> call(Context& session, const std::vector<Value>& arguments)`, where Context is the narrowest of
// CatalogView, StatementContext and Backend that it needs.
namespace aerolith {

/// Returns argument number `at` as an OID.
inline Oid oid_at(const std::vector<Value>& arguments, std::size_t at) {
    return static_cast<Oid>(arguments[at].as<std::int32_t>());
}
/// Returns a NULL of type text.
inline Value no_text() {
    return Value::null({type_oid::kText});
}

using SessionCall = Result<Value> (*)(Backend& session, const std::vector<Value>& arguments);

template <auto call>
Result<Value> call_with_session(Backend& session, const std::vector<Value>& arguments) {
    return call(session, arguments);
}

/// Calls `call` for each row. If `is_strict`, a row with a NULL argument yields NULL without a call.
Status call_for_each_row(SessionCall call, bool is_strict, EvalContext& context,
                         std::span<const Vector> arguments, std::size_t count, Vector& out);

/// The ScalarKernel that passes each row's arguments, including NULLs, to `call`.
template <auto call>
Status session_kernel(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                      Vector& out) {
    return call_for_each_row(call_with_session<call>, false, context, arguments, count, out);
}
/// Like session_kernel(), for a strict function.
template <auto call>
Status strict_session_kernel(EvalContext& context, std::span<const Vector> arguments,
                             std::size_t count, Vector& out) {
    return call_for_each_row(call_with_session<call>, true, context, arguments, count, out);
}

/// Implements SetFunctionSpec::open with `open(arguments, session)`.
template <auto open>
Result<std::unique_ptr<SetSource>> open_in_session(EvalContext& context,
                                                   std::span<const Value> arguments) {
    return open(arguments, *TRY(context.session()));
}

/// Returns the rows of a function that computes one cell at a time. Called with the SQL arguments alone, `call` returns
/// the number of rows. Called with a row index and a column index appended, it returns the value of that cell.
std::unique_ptr<SetSource> cell_rows(SessionCall call, std::span<const Value> arguments);

/// Implements SetFunctionSpec::open with cell_rows().
template <auto call>
Result<std::unique_ptr<SetSource>> open_cell_rows(EvalContext&, std::span<const Value> arguments) {
    return cell_rows(call_with_session<call>, arguments);
}

}  // namespace aerolith
