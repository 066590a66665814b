#pragma once

#include "ddl/statement_context.h"
#include "features/models/training_set.h"
#include "runtime/jobs.h"

namespace aerolith::ml {

struct TrainingRows {
    TrainingSetBuilder builder;
    Oid result = kInvalidOid;  ///< the type of the model's predictions
};

/// Runs the query of CREATE MODEL with the privileges, row security policies and masks of the current role, and counts
/// its rows in `job`. Fails with 42703 if a column of `options` is missing, and with 42804 for a type that a model
/// cannot take.
Result<TrainingRows> read_training_rows(const ast::Statement& query, const ModelOptions& options,
                                        Job& job, StatementContext& context);

}  // namespace aerolith::ml
