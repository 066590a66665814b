#pragma once

#include "catalog/column_masks.h"
#include "planner/logical/operators.h"

// Rejects data changes whose outcome would reveal or destroy masked values. All checks fail with 42501.
namespace aerolith {

class BindContext;
struct BindEnvironment;

/// Returns whether the trigger is enabled, and has OLD and NEW or a transition table.
inline bool trigger_receives_rows(const TriggerDescriptor& trigger) {
    return trigger.enabled != 'D' && (trigger.each_row || trigger.has_transition_table());
}

/// Returns whether `plan` can update or delete rows.
bool changes_stored_rows(const LogicalOp& plan);

/// Fails if an expression of `table`, or a policy for `role`, combines an assigned column with a masked one that keeps
/// its value. With CHECK (bonus < salary), a few updates of `bonus` would find a masked salary by binary search.
Status check_no_masked_comparison(const RelationDescriptor& table, const MaskedColumns& masks,
                                  const std::set<std::string>& assigned, Oid role,
                                  const BindEnvironment& environment);

/// Checks the assignments, the conflict target and the functions of a change to a table with masks. `old_row` holds the
/// columns that the assignments read.
Status check_masked_change(const BindContext& context, const LogicalModify& change,
                           const std::vector<ScanColumn>& old_row);

/// Fails if `rule` reads a masked column of an existing row: it would decide by the mask, or store it.
Status check_masked_rule(const BindContext& context, const RelationDescriptor& table,
                         const RuleDescriptor& rule);

/// Fails if a table that the statement writes has a foreign key that shows stored values to a masked role.
/// Such an object can be older than the mask. Includes check_masked_probes().
Status check_masked_observers(const BindContext& context);

}  // namespace aerolith
