#pragma once

#include "features/models/model.h"

// The body of a model's function: a JSON document, which docs/internals/models.md specifies. It is stored in the catalog and
// in dumps, so later versions must read it.
namespace aerolith::ml {

/// The keys of Model::quality, in the order of the columns of aerolith.models.
inline constexpr std::string_view kMetrics[] = {"mean_absolute_error",
                                                "mean_squared_error",
                                                "r2_score",
                                                "accuracy",
                                                "precision",
                                                "recall",
                                                "f1_score",
                                                "log_loss",
                                                "roc_auc",
                                                "mean_squared_distance",
                                                "davies_bouldin_index"};

std::string print_model(const Model& model);
/// Reads a body for a function whose parameters have the names and types of `features`. Safe on arbitrary UTF-8: a Scorer
/// can evaluate any model that this returns. Fails with 42P13.
Result<Model> parse_model(std::string_view body, std::vector<ModelFeature> features);

/// Returns 42P13 with `detail`.
Error invalid_model(std::string detail);

}  // namespace aerolith::ml
