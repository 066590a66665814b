#pragma once

#include "planner/bind/context/bind_context.h"

namespace aerolith {

/// What names a table with children is about their rows, too: the members of the family are read,
/// or changed, one after the other under a UNION ALL. Names, privileges and policies are the
/// parent's.
class FamilyBinder {
  public:
    explicit FamilyBinder(BindContext& context) : context_(context) {}

    /// Adds the table to the scope, as scan_table() does.
    Result<LogicalPtr> scan(const RelationPtr& parent, std::string_view alias, Scope& scope,
                            bool is_target = false);
    /// The same for MERGE, whose rows say which member they are of.
    Result<LogicalPtr> scan_target(const RelationPtr& parent, const ast::RelationRef& ref,
                                   Scope& scope);
    Status add_members(LogicalMerge& merge, const ScopeTable& target);
    /// Of INSERT or MERGE: if the table is partitioned, gives it the route of new rows.
    Status route_rows(LogicalModify& change);
    /// UPDATE or DELETE, of a table with children or without.
    Result<BoundStatement> bind_change(const ast::Statement& statement);

  private:
    /// Those that have rows, without the temporary tables of other sessions.
    std::vector<RelationPtr> descendants(const RelationDescriptor& parent) const;
    /// Returns whether this is the first pass of a PartitionChoice, and the table is worth pruning.
    bool defers(const RelationDescriptor& table) const;
    /// Returns the descendants that a scan needs; none if the choice is deferred.
    std::vector<RelationPtr> scanned_members(const RelationDescriptor& parent) const;
    /// Adds the member's rows as the next arm of `all`.
    Status add_arm(const RelationPtr& member, const ScopeTable& parent, LogicalSetOperation& all);
    Result<BoundStatement> bind_for_target(const ast::Statement& statement);
    /// Columns of the parent become those of the child, whose others are added.
    void move_columns(std::vector<ScanColumn>& columns, const RelationDescriptor& child);
    Status move_scan(LogicalScan& scan, const RelationPtr& child);
    Status note_bound(LogicalScan& scan);
    /// Gives a change the row, checks and foreign keys of a table in the family of `of`.
    Status describe_member(LogicalModify& member, const RelationPtr& table,
                           const std::vector<ScanColumn>& of);
    Result<std::shared_ptr<const Route>> route_from(const RelationPtr& table,
                                                    std::vector<ScanColumn> row,
                                                    const ConflictClause& conflict);
    /// `conflict`: with the arbiters of the route's table.
    Status extend(Route& route, const std::vector<ScanColumn>& row, const ConflictClause& conflict);
    /// What the parts of the statement have as their `root`.
    static RelationPtr root_of(const LogicalModify& change);
    /// A change that was bound for the parent becomes one of the child.
    Status move_change(LogicalModify& change, const RelationPtr& child);

    BindContext& context_;
    const std::set<Oid>* routed_ = nullptr;  // the partitions of the route that is built; null: all
};

}  // namespace aerolith
