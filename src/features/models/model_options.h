#pragma once

#include "features/models/model.h"
#include "parser/ast/option.h"

namespace aerolith::ml {

/// The options of CREATE MODEL, with the names of BigQuery ML. docs/reference/statements/create-model.md describes them.
struct ModelOptions {
    enum class Split : std::uint8_t { kAuto, kRandom, kCustom, kNone };

    /// Fails with 22023 for a missing, repeated or invalid option, and with 0A000 for one that the model type lacks.
    static Result<ModelOptions> parse(ast::List<ast::Option> written);

    const ModelType* type = nullptr;
    std::string label = "label";
    Split split = Split::kAuto;
    std::string split_column;  ///< empty unless the split is kCustom
    double evaluation_fraction = 0.2;
    int seed = 0;
    int max_iterations = 100;
    double l1_reg = 0, l2_reg = 0;
    double learn_rate = 0.1;
    int max_tree_depth = 3;
    double min_tree_child_weight = 1, min_split_loss = 0, subsample = 1, colsample_bytree = 1;
    int num_clusters = 0;  ///< 0 if the number of rows determines it
    bool standardize_features = true;
};

}  // namespace aerolith::ml
