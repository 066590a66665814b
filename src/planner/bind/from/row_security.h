#pragma once

#include <vector>

#include "planner/bind/scope.h"

namespace aerolith {

class BindContext;

/// Row-level security: which policies a statement has to keep (PostgreSQL's rowsecurity.c). Rows that
/// it must not see are left out by a barrier above the scan; writing one that it must not write is an
/// error.
class RowSecurity {
  public:
    explicit RowSecurity(BindContext& context) : context_(context) {}

    /// Whether it decides which rows of the table the reader sees.
    Result<bool> is_secured(const RelationDescriptor& table) const;
    /// Puts a barrier above the scan of the table.
    Status secure_scan(LogicalPtr& scan, ScopeTable& table, bool is_target);
    /// Adds the policies for `command` to the table's barrier, if it has one.
    Status hide_rows(const ScopeTable& table, char command);
    /// Of a change whose other parts are bound. `target`: where its rows come from; null: INSERT.
    /// `reads`: the statement reads the rows that it changes, so the SELECT policies apply too.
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
