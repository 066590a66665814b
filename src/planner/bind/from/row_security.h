#pragma once

#include <vector>

#include "planner/bind/scope.h"

namespace aerolith {

class BindContext;

/// Applies row-level security policies to a statement, like PostgreSQL's rowsecurity.c. A barrier filter above the scan
/// removes rows that the user may not see. Writing a row that violates a policy raises an error.
class RowSecurity {
  public:
    explicit RowSecurity(BindContext& context) : context_(context) {}

    /// Returns whether policies on `table` apply to the effective role. Fails with 42501 if they would apply but
    /// row_security is off.
    Result<bool> is_secured(const RelationDescriptor& table) const;
    /// Records the scanned row for column masks. If is_secured(), puts a security barrier filter above `scan` and adds
    /// the SELECT policies to it. If `is_target`, the table is the one being modified, and secure_change() adds the
    /// policies later.
    Status secure_scan(LogicalPtr& scan, ScopeTable& table, bool is_target);
    /// Adds the USING conditions of the policies for `command` (a pg_policy.polcmd value) to the security barrier
    /// filter above the table's scan, if there is one.
    Status hide_rows(const ScopeTable& table, char command);
    /// Adds policy checks to a data-modifying statement whose clauses are already bound. `target` is the scanned target
    /// table, or null for INSERT. `reads` is true if the statement reads the rows that it modifies, so that the SELECT
    /// policies also apply. Also records the written row for column masks.
    Status secure_change(LogicalModify& modify, const ScopeTable* target, bool reads);

  private:
    Result<ExprPtr> bind_policy(const BoundTree& tree, const RelationDescriptor& table,
                                const std::vector<ScanColumn>& row);
    Result<std::vector<RowCheck>> policy_checks(const RelationDescriptor& table, char command,
                                                const std::vector<ScanColumn>& row, bool is_write);

    BindContext& context_;
    /// The policy expressions that are being bound, with their tables; the innermost is last.
    std::vector<std::pair<Oid, const BoundTree*>> active_;
};

}  // namespace aerolith
