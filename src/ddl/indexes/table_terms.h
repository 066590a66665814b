#pragma once

#include "ddl/bulk/gather_rows.h"
#include "executor/inverted/run_builder.h"

namespace aerolith {

/// Collects the terms of an inverted index from all rows visible at `snapshot`, or only from those in the key span
/// `only`.
Result<std::unique_ptr<RunBuilder>> gather_terms(const RelationPtr& table,
                                                 const IndexDescriptor& index,
                                                 const Snapshot& snapshot,
                                                 StatementContext& context, Job& job,
                                                 const std::optional<KeySpan>& only = {});

}  // namespace aerolith
