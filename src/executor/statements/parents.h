#pragma once

#include "executor/statements/statement_context.h"
#include "parser/ast/create_table.h"

/// What a table takes from those that it inherits from.
namespace aerolith {

/// Locks a table that `child` is to have as its next parent, and checks that it may.
Result<RelationPtr> lock_parent(const ast::RelationName& name, const RelationDescriptor& child,
                                StatementContext& context);
/// The table's descendants, locked, each behind its parents.
Result<std::vector<RelationPtr>> lock_descendants(Oid table, RelationLockMode mode,
                                                  StatementContext& context);
/// The table, too.
Status lock_family(Oid table, RelationLockMode mode, StatementContext& context);

/// A parent's column as a child has it; without a number.
/// A generation expression still has the parent's column numbers.
Result<ColumnDescriptor> inherited_column(const ColumnDescriptor& column,
                                          StatementContext& context);
/// Whether a table's own check can stand for the inherited one of its name.
Status check_merges(const ConstraintDescriptor& own, const RelationDescriptor& table,
                    const ConstraintDescriptor& inherited, const RelationDescriptor& parent,
                    CatalogView& session);
/// Gives the table those checks of its parents that it lacks. 42710: it has another under the name
/// of one. REQUIRES: it has their columns.
Status inherit_checks(RelationDescriptor& table, StatementContext& context);

/// A table that is there already has to have all that it would inherit.
Status check_fits(const RelationDescriptor& child, const RelationDescriptor& parent,
                  CatalogView& session);
Error has_other_type(const RelationDescriptor& child, const ColumnDescriptor& column);
Error circular_inheritance(const RelationDescriptor& parent, const RelationDescriptor& child);

/// INHERITS or PARTITION OF of CREATE TABLE, in two steps around the table's own columns.
class NewChild {
  public:
    NewChild(RelationDescriptor& table, StatementContext& context)
        : table_(table), context_(context) {}

    /// Names and types, which columns of its own may take the places of.
    Status add_parent(const ast::RelationName& name);
    Status become_partition(const ast::RelationName& parent, const ast::PartitionBound& bound);
    /// NOT NULL, defaults, generation and storage. The columns `null_defaults` inherit no default.
    Status complete_columns(std::span<const std::int16_t> null_defaults);

  private:
    Status add_columns(const RelationDescriptor& parent);
    Status complete(ColumnDescriptor& column, bool has_null_default);

    RelationDescriptor& table_;
    StatementContext& context_;
};

/// 42804 unless two columns that are to be one have the same type. `which`: "inherited column".
Status check_same_type(const ColumnDescriptor& first, const ColumnDescriptor& second,
                       std::string_view which);

}  // namespace aerolith
