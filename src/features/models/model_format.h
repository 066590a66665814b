#pragma once

#include "features/models/model.h"

// The body of a model's function: the version of the format, the name of the model type and Model::fields(), in base64.
// It is stored in the catalog and in dumps, so later versions must read it.
namespace aerolith::ml {

std::string print_model(const Model& model);
/// Reads a body. Safe on arbitrary input: the result is_sound(), and takes at most about twice the memory of the body. Fails with
/// 42P13.
Result<Model> parse_model(std::string_view body);
/// Returns whether a Scorer can evaluate `model`, all its weights are finite, and all its texts are valid.
bool is_sound(const Model& model);

/// Returns 42P13 with `detail`.
Error invalid_model(std::string detail);

}  // namespace aerolith::ml
