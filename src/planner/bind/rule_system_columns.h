#pragma once

#include "planner/bind/binder.h"
#include "planner/bind/scope.h"

// The system columns of OLD and NEW in rules. `rows` is the scope with these two entries.
namespace aerolith {

/// Adds all system columns to `rows`, to check an action that will not run.
void declare_rule_system_columns(Scope& rows);

/// Adds the system columns that `rule` reads to `rows`, to the scan of `target`, and to `values`. As in PostgreSQL, NEW
/// has the system columns of OLD. For INSERT, `target` is null and the columns are NULL.
Status add_rule_system_columns(BindContext& context, const RuleDescriptor& rule,
                               const ScopeTable* target, Scope& rows,
                               std::vector<ProjectItem>& values);

}  // namespace aerolith
