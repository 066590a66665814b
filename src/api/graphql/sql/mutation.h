#pragma once

#include "api/graphql/sql/selection.h"

namespace aerolith::api::graphql {

/// Compiles one root field of a mutation: an insert, update or delete, or the call of a volatile function.
Result<MutationStep> compile_mutation(const SelectedField& selected, SelectionCompiler& compiler);

}  // namespace aerolith::api::graphql
