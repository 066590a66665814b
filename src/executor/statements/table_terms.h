#pragma once

#include "executor/inverted/run_builder.h"
#include "executor/statements/gather_rows.h"

namespace aerolith {

/// The terms that an inverted index has of all rows that a snapshot shows.
Result<std::unique_ptr<RunBuilder>> gather_terms(const RelationPtr& table,
                                                 const IndexDescriptor& index,
                                                 const Snapshot& snapshot,
                                                 StatementContext& context, Job& job,
                                                 const std::optional<KeySpan>& only = {});

}  // namespace aerolith
