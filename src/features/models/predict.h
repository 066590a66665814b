#pragma once

#include "planner/call_macro.h"

namespace aerolith::ml {

/// The function aerolith.predict_probability, as which a stored definition prints that macro.
inline constexpr Oid kPredictProbabilityFunction = 16249;

/// The CallMacro of predict('model', features) and predict_probability('model', class, features). Both become a call of
/// the model's function. Without the schema "aerolith", a user-defined function of the same name hides them.
Result<ExprPtr> bind_prediction(BindContext& context, const ast::FunctionCall& call,
                                const Scope& scope, ExprPlace place);

}  // namespace aerolith::ml
