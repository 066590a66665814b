#pragma once

#include "ddl/statement_context.h"
#include "planner/bind/coerce.h"

namespace aerolith {

/// Evaluates an expression that a statement supplies for a key of `table`, and converts it to `type`. The expression is
/// the current user's code and runs as that user. The conversion can run the checks of a domain chosen by the table's
/// owner, so it runs as the owner.
Result<Value> evaluate_key_value(ExprPtr value, Type type, const RelationDescriptor& table,
                                 const Coercer& coercer, StatementContext& context);

}  // namespace aerolith
