#pragma once

#include "common/oid.h"

// The OIDs of the functions whose calls the binder adds to a plan.
namespace aerolith {

/// OID of aerolith.domain_value(value, domain), which returns the value after checking the domain's constraints.
inline constexpr Oid kDomainValueFunction = 13960;

/// OID of the variant of nextval() that the default of an identity column calls. It takes an argument of type
/// `internal`, so it cannot be called from SQL.
inline constexpr Oid kNextIdentityFunction = 15906;

// The internal functions of ORDER BY ... USING, which the executor implements. SQL cannot call them.

/// aerolith_order_key(value, precedes) returns bytes that sort as the condition `precedes` orders the values. Only the
/// keys of one evaluator are comparable, so the function is volatile.
inline constexpr Oid kOrderKeyFunction = 15942;
/// aerolith_order_operand(value, side) stands for the left (0) or right (1) value within `precedes`. Its first argument
/// supplies the type and collation, and is not evaluated.
inline constexpr Oid kOrderOperandFunction = 15943;

}  // namespace aerolith
