#pragma once

#include "catalog/languages.h"
#include "features/models/model.h"

namespace aerolith::ml {

/// Returns the language "model". The body of such a function is a trained model (model_format.h), its parameters are the
/// features, and its result is the prediction. The planner may pass a class as one further argument, of type text. The
/// result is then the probability of that class, as float8.
Language model_language();

/// Returns the model of a function in that language, which lives as long as `routine`. Thread-safe.
Result<const Model*> model_of(const Routine& routine);

/// Returns whether a classification can return `type`.
bool is_class_type(Oid type);

}  // namespace aerolith::ml
