#pragma once

#include "functions/function.h"

namespace aerolith {

/// Evaluates a built-in function that returns one row with named columns. Such a function has two entries with the same
/// OID and signature (without "setof"): a SetFunctionSpec, which computes the row and is used in FROM, and a
/// FunctionSpec with the kernel row_kernel<oid>. A row of only NULLs becomes NULL.
Status row_of_function(Oid oid, EvalContext& context, std::span<const Vector> arguments,
                       std::size_t count, Vector& out);

/// The kernel that calls row_of_function().
template <Oid oid>
Status row_kernel(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                  Vector& out) {
    return row_of_function(oid, context, arguments, count, out);
}

}  // namespace aerolith
