#pragma once

#include "planner/logical/operators.h"

namespace aerolith {

class BindContext;

/// Returns how the statement reaches `table`, or null unless it is a foreign table.
std::shared_ptr<const ForeignSource> bind_foreign_source(BindContext& context,
                                                         const RelationDescriptor& table);
/// Fails if the statement will run, and `table` is a foreign table that cannot be read.
Status check_foreign_scan(const BindContext& context, const RelationDescriptor& table);
/// Sets LogicalModify::foreign. Fails like check_foreign_scan(), and with 0A000 for MERGE.
Status bind_foreign_change(BindContext& context, LogicalModify& change);

}  // namespace aerolith
