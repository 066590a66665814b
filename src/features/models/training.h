#pragma once

#include <functional>

#include "features/models/training_set.h"

// The training algorithms. They use only the calling thread, contain stop points, and give the same model for the same
// training set. The libraries keep state for each thread, so the caller must not be a fiber.
namespace aerolith::ml {

struct Training {
    const TrainingSet& set;
    const ModelOptions& options;
    /// Called before each step, with the steps that are done and their greatest number. An error ends the training.
    std::function<Status(std::size_t done, std::size_t total)> report;
};

/// Sets the outputs of a model that TrainingSetBuilder::finish() has prepared. Fail with
/// 58P01 if their library is not installed.
Status train_linear_model(const Training& training, Model& model);
Status train_boosted_trees(const Training& training, Model& model);
Status train_kmeans(const Training& training, Model& model);

/// Sets Model::quality from the held-out rows, if there are any. The metrics are defined as in scikit-learn.
void measure_quality(const TrainingSet& set, Model& model);

}  // namespace aerolith::ml
