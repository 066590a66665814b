#pragma once

#include "features/models/model.h"
#include "parser/ast/option.h"

namespace aerolith::ml {

/// The options of CREATE MODEL, with the names of BigQuery ML. docs/reference/statements/create-model.md describes them.
struct ModelOptions {
    /// Fails with 22023 for a missing, repeated or invalid option, and with 0A000 for one that the model type lacks.
    static Result<ModelOptions> parse(ast::List<ast::Option> written);

    const ModelType* type = nullptr;
    std::string label = "label";
    std::string split_column;  ///< empty if the split is random
    double evaluation_fraction = 0.2;
    std::uint32_t seed = 0;
    std::size_t max_iterations = 100;
    double l2_reg = kMissing;  ///< if absent; the default depends on the algorithm and the classes
    double learn_rate = 0.1;
    int max_tree_depth = 3;
    double min_tree_child_weight = 0;
    std::size_t num_clusters = 0;  ///< 0 if the number of rows determines it
};

}  // namespace aerolith::ml
