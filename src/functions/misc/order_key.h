#pragma once

#include "common/oid.h"

// The internal functions of ORDER BY ... USING, which the executor implements. SQL cannot call them.
namespace aerolith {

/// aerolith_order_key(value, precedes) returns bytes that sort as the condition `precedes` orders the values. Only the
/// keys of one evaluator are comparable, so the function is volatile.
inline constexpr Oid kOrderKeyFunction = 15942;
/// aerolith_order_operand(value, side) stands for the left (0) or right (1) value within `precedes`. Its first argument
/// supplies the type and collation, and is not evaluated.
inline constexpr Oid kOrderOperandFunction = 15943;

}  // namespace aerolith
