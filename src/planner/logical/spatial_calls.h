#pragma once

#include "catalog/spatial/extent.h"
#include "planner/logical/expr.h"

namespace aerolith {

/// A condition that can be true only if the extent of `value` passes a test against that of `operand`.
struct SpatialMatch {
    const Expr *value, *operand;
    const Expr* radius;  ///< widens the operand; may be null
    SpatialTest test;
};

/// Returns the SpatialCall::name of a call with at least two arguments, and an empty string for other expressions.
std::string_view spatial_call_name(const Expr& expr);

/// Interprets a condition as a SpatialCall whose argument number `value` (0 or 1) is the value. Returns nullopt if the
/// class of that argument has no such call.
std::optional<SpatialMatch> spatial_match(const Expr& condition, std::size_t value);

}  // namespace aerolith
