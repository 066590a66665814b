#pragma once

#include "executor/statements/statement_context.h"
#include "planner/bind/coerce.h"

namespace aerolith {

/// Evaluates a value that a statement gives for a key of `table`, and converts it to `type`. The
/// value is the current user's code. The conversion can run the checks of a domain that the
/// table's owner chose, so it runs as the owner.
Result<Value> evaluate_key_value(ExprPtr value, Type type, const RelationDescriptor& table,
                                 const Coercer& coercer, StatementContext& context);

}  // namespace aerolith
