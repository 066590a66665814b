#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/create_table.h"

// Table inheritance: the columns and constraints that a table takes from its parents.
namespace aerolith {

/// Locks the table `name` and checks that `child` may inherit from it.
Result<RelationPtr> lock_parent(const ast::RelationName& name, const RelationDescriptor& child,
                                StatementContext& context);
/// Locks all descendants of `table` and returns them, parents before their children.
/// Omits the descendants for which `skips` returns true.
Result<std::vector<RelationPtr>> lock_descendants(
    Oid table, RelationLockMode mode, StatementContext& context,
    const std::function<bool(const RelationDescriptor&)>& skips = {});
/// Locks `table` and all of its descendants.
Status lock_with_descendants(Oid table, RelationLockMode mode, StatementContext& context);

/// Returns the child's version of a parent column, without a column number. A generation expression still uses the
/// parent's column numbers.
Result<ColumnDescriptor> inherited_column(const ColumnDescriptor& column,
                                          StatementContext& context);
/// Checks that the table's CHECK constraint `own` can be merged with the inherited constraint of the same name. Fails
/// with 42710 if the expressions differ, and with 42P17 if NO INHERIT or NOT VALID conflicts.
Status check_constraint_mergeable(const ConstraintDescriptor& own, const RelationDescriptor& table,
                                  const ConstraintDescriptor& inherited,
                                  const RelationDescriptor& parent, CatalogView& session);
/// Adds the parents' CHECK and NOT NULL constraints that the table lacks. Fails with 42710 if it has a different
/// constraint with the name of a CHECK. REQUIRES: the table has its parents' columns.
Status inherit_constraints(RelationDescriptor& table, StatementContext& context);

/// Sends a notice for each column and CHECK constraint that a command added to a parent, and that a child already had or
/// inherits more than once. `before` has the altered table and its descendants as they were before the command.
void report_merges(const std::vector<RelationPtr>& before, StatementContext& context);
/// Checks that the existing table `child` already has all columns and constraints that it would inherit from `parent`.
Status check_inheritance_compatible(const RelationDescriptor& child,
                                    const RelationDescriptor& parent, CatalogView& session);
/// Returns the error detail that names the different collations of two columns.
std::string collation_conflict(const ColumnDescriptor& own, const ColumnDescriptor& inherited,
                               const Catalog& catalog);
Error child_type_mismatch(const RelationDescriptor& child, const ColumnDescriptor& column);
Error circular_inheritance(const RelationDescriptor& parent, const RelationDescriptor& child);

/// Implements INHERITS and PARTITION OF for CREATE TABLE. Call add_parent() or become_partition() before adding the
/// table's own columns, and complete_columns() afterwards.
class ChildTableBuilder {
  public:
    ChildTableBuilder(RelationDescriptor& table, StatementContext& context)
        : table_(table), context_(context) {}

    /// Adds a parent with the names and types of its columns. The table's own columns may later be merged with them.
    Status add_parent(const ast::RelationName& name);
    Status become_partition(const ast::RelationName& parent, const ast::PartitionBound& bound);
    /// Inherits defaults, generation expressions and storage settings. The columns in `null_defaults` inherit
    /// no default.
    Status complete_columns(std::span<const std::int16_t> null_defaults);

  private:
    Status add_columns(const RelationDescriptor& parent);
    Status complete(ColumnDescriptor& column, bool has_null_default);

    RelationDescriptor& table_;
    StatementContext& context_;
};

/// Checks two columns that are being merged. Fails with 42804 if their types differ, and with 42P21 if their collations
/// differ. `which` starts the message, e.g. "inherited column".
Status check_same_type(const ColumnDescriptor& first, const ColumnDescriptor& second,
                       std::string_view which, const Catalog& catalog);

}  // namespace aerolith
