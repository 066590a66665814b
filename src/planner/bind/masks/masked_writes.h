#pragma once

#include "planner/logical/operators.h"

// Rejects data changes whose outcome would reveal or destroy masked values. All functions fail with 42501.
namespace aerolith {

class BindContext;

/// Checks the assignments, the conflict target and the functions of a change to a table with masks. `old_row` holds the
/// columns that the assignments read.
Status check_masked_change(const BindContext& context, const LogicalModify& change,
                           const std::vector<ScanColumn>& old_row);

/// Fails if `rule` reads a masked column of an existing row: it would decide by the mask, or store it.
Status check_masked_rule(const BindContext& context, const RelationDescriptor& table,
                         const RuleDescriptor& rule);

/// Fails if a table that the statement writes has a trigger or a foreign key that shows stored values to a masked role.
/// Such an object can be older than the mask.
Status check_masked_observers(const BindContext& context);

}  // namespace aerolith
