#pragma once

#include "planner/bind/context/bind_context.h"

namespace aerolith {

/// Expands a table with inheritance children or partitions. The member tables are read or modified one after another
/// under a UNION ALL. Column names, privileges and row-level security policies are those of the parent.
class InheritanceBinder {
  public:
    explicit InheritanceBinder(BindContext& context) : context_(context) {}

    /// Returns a plan that reads `parent` and its descendants, and adds `parent` to `scope` as scan_table() does.
    Result<LogicalPtr> scan(const RelationPtr& parent, std::string_view alias, Scope& scope,
                            bool is_target = false);
    /// Like scan(), for the target of MERGE. Each row also identifies the member table that it comes from.
    Result<LogicalPtr> scan_target(const RelationPtr& parent, const ast::RelationRef& ref,
                                   Scope& scope);
    /// Adds a member to `merge` for each descendant of the target that scan_target() bound.
    Status add_members(LogicalMerge& merge, const ScopeTable& target);
    /// Sets up partition routing for the new rows of an INSERT or MERGE. Does nothing if the table is not partitioned.
    Status route_rows(LogicalModify& change);
    /// Binds an UPDATE or DELETE, whether or not the table has children.
    Result<BoundStatement> bind_change(const ast::Statement& statement);

  private:
    /// Returns the descendants that store rows, excluding temporary tables of other sessions.
    std::vector<RelationPtr> descendants(const RelationDescriptor& parent) const;
    /// Returns whether this is the first pass of a PartitionChoice, and the table is worth pruning.
    bool defers(const RelationDescriptor& table) const;
    /// Returns the descendants that a scan needs; none if the choice is deferred.
    std::vector<RelationPtr> scanned_members(const RelationDescriptor& parent) const;
    /// Adds the member's rows as the next arm of `all`.
    Status add_arm(const RelationPtr& member, const ScopeTable& parent, LogicalSetOperation& all);
    Result<BoundStatement> bind_for_target(const ast::Statement& statement);
    /// Translates `columns` from the parent's layout to that of `child`, adding the child's extra columns.
    void move_columns(std::vector<ScanColumn>& columns, const RelationDescriptor& child);
    Status move_scan(LogicalScan& scan, const RelationPtr& child);
    Status note_bound(LogicalScan& scan);
    /// Sets the row, checks and foreign keys of `member` for the descendant `table`. `of` is the ancestor's row.
    Status describe_member(LogicalModify& member, const RelationPtr& table,
                           const std::vector<ScanColumn>& of);
    Result<std::shared_ptr<const Route>> route_from(const RelationPtr& table,
                                                    std::vector<ScanColumn> row,
                                                    const ConflictClause& conflict);
    /// Builds the routes to the partitions of `route.table`. `conflict` has that table's arbiter indexes.
    Status extend(Route& route, const std::vector<ScanColumn>& row, const ConflictClause& conflict);
    /// Returns the value of LogicalModify::root for the per-table operators: the target table if it has triggers with
    /// transition tables, otherwise null.
    static RelationPtr root_of(const LogicalModify& change);
    /// Retargets `change`, which was bound for the parent, to `child`.
    Status move_change(LogicalModify& change, const RelationPtr& child);

    BindContext& context_;
    // Partitions to include in the route being built; null for all
    const std::set<Oid>* routed_ = nullptr;
};

}  // namespace aerolith
