#pragma once

#include "executor/expression/evaluator.h"

namespace aerolith {

/// Returns the evaluator of a call of kOrderKeyFunction or kOrderOperandFunction that the binder generated, and null for
/// any other call.
EvaluatorPtr make_order_key_node(const Expr& call, ExecContext& context);

}  // namespace aerolith
