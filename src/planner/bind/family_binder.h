#pragma once

#include "planner/bind/binder.h"

namespace aerolith {

/// What names a table with children is about their rows, too: the members of the family are read,
/// or changed, one after the other under a UNION ALL. Names, privileges and policies are the
/// parent's.
class FamilyBinder {
  public:
    explicit FamilyBinder(Binder& binder) : binder_(binder) {}

    /// Adds the table to the scope, as Binder::scan_table() does.
    LogicalPtr scan(const RelationPtr& parent, std::string_view alias, Scope& scope);
    /// UPDATE or DELETE, of a table with children or without.
    Result<BoundStatement> bind_change(const ast::Statement& statement);

  private:
    /// Without the temporary tables of other sessions.
    std::vector<RelationPtr> descendants(const RelationDescriptor& parent) const;
    /// Adds the member's rows as the next arm of `all`.
    void add_arm(const RelationPtr& member, const ScopeTable& parent, LogicalSetOperation& all);
    Result<BoundStatement> bind_for_target(const ast::Statement& statement);
    /// Columns of the parent become those of the child, whose others are added.
    void move_columns(std::vector<ScanColumn>& columns, const RelationDescriptor& child);
    void move_scan(LogicalScan& scan, const RelationPtr& child);
    /// A change that was bound for the parent becomes one of the child.
    Status move_change(LogicalModify& change, const RelationPtr& child);

    Binder& binder_;
};

}  // namespace aerolith
