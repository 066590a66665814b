#pragma once

#include "planner/bind/context/bind_context.h"

namespace aerolith {

/// Expands a table with inheritance children or partitions. The table and its descendants (its "members") are read or
/// modified one after another under a UNION ALL. Column names, privileges and row-level security policies are those of
/// the parent.
class InheritanceBinder {
  public:
    explicit InheritanceBinder(BindContext& context) : context_(context) {}

    /// Returns a plan that reads `parent` and its descendants, and adds `parent` to `scope` as scan_table() does.
    Result<LogicalPtr> scan(const RelationPtr& parent, std::string_view alias, Scope& scope,
                            bool is_target = false);
    /// Returns a plan that reads `parent`, the target of MERGE, and its descendants. Each row also identifies the table
    /// that it comes from.
    Result<LogicalPtr> scan_target(const RelationPtr& parent, const ast::RelationRef& ref,
                                   Scope& scope);
    /// Adds an entry to `merge.members` for each descendant of the target table that scan_target() bound.
    Status add_members(LogicalMerge& merge, const ScopeTable& target);
    /// Sets up partition routing for the new rows of an INSERT or MERGE. Does nothing if the table is not partitioned.
    Status route_rows(LogicalModify& change);
    /// Binds an UPDATE or DELETE, whether or not the table has children.
    Result<BoundStatement> bind_change(const ast::Statement& statement);

  private:
    /// Returns the descendants that store rows, excluding temporary tables of other sessions.
    std::vector<RelationPtr> descendants(const RelationDescriptor& parent) const;
    /// Returns whether to leave out the partitions of `table` for now: this is the first of two binding passes (see
    /// PartitionChoice), and the table has enough partitions to be worth pruning.
    bool defers(const RelationDescriptor& table) const;
    /// Returns the descendants of `parent` that a scan must read; none in the first pass of a PartitionChoice that
    /// defers the table.
    std::vector<RelationPtr> scanned_members(const RelationDescriptor& parent) const;
    /// Adds a scan of `member`, one table of the hierarchy, as the next branch of the UNION ALL `all`.
    Status add_arm(const RelationPtr& member, const ScopeTable& parent, LogicalSetOperation& all);
    Result<BoundStatement> bind_for_target(const ast::Statement& statement);
    /// Translates `columns` from the parent's layout to that of `child`, adding the child's extra columns.
    void move_columns(std::vector<ScanColumn>& columns, const RelationDescriptor& child);
    Status move_scan(LogicalScan& scan, const RelationPtr& child);
    Status note_bound(LogicalScan& scan);
    /// Makes `member` write to the descendant `table` by setting its row columns, checks and foreign keys. `of` holds
    /// the ancestor's row columns.
    Status describe_member(LogicalModify& member, const RelationPtr& table,
                           const std::vector<ScanColumn>& of);
    Result<std::shared_ptr<const Route>> route_from(const RelationPtr& table,
                                                    std::vector<ScanColumn> row,
                                                    const ConflictClause& conflict);
    /// Builds the tuple routing nodes for the partitions of `route.table`. `conflict` has that table's arbiter indexes.
    Status extend(Route& route, const std::vector<ScanColumn>& row, const ConflictClause& conflict);
    /// Retargets `change`, which was bound for the parent, to `child`.
    Status move_change(LogicalModify& change, const RelationPtr& child);

    BindContext& context_;
    // The partitions to include in the tuple routing tree being built; null for all
    const std::set<Oid>* routed_ = nullptr;
};

}  // namespace aerolith
