#pragma once

#include "executor/statements/altered_rows.h"
#include "parser/ast/alter_table.h"

namespace aerolith {

/// A command that cuts the rows as they lie in the store, at once and for good.
bool places_rows(const ast::AlterTableCommand& command);
/// One that the table's descendants may have to follow.
bool concerns_children(const ast::AlterTableCommand& command);
/// Of ENABLE or DISABLE: see TriggerDescriptor::enabled.
char firing_mode(const ast::AlterTableCommand& command);
/// ALTER INDEX ... SET (...) and RESET (...)
Status set_index_options(const ast::AlterTableStatement& statement, StatementContext& context);
/// ALTER INDEX ... ATTACH PARTITION
Status attach_index_partition(const ast::AlterTableStatement& statement, StatementContext& context);

/// The commands of an ALTER TABLE, one after the other over the definition as the last one left it.
/// What they mean for the rows is done at the end, in one pass (PostgreSQL manual, ALTER TABLE,
/// "Notes").
class TableAlteration {
  public:
    TableAlteration(RelationPtr table, StatementContext& context)
        : before_(table), table_(std::move(table)), context_(context) {}

    /// Also to the table's descendants, where a command is for them too.
    Status apply(const ast::AlterTableStatement& statement);
    /// The partitions of a table, if it has any, follow its indexes, foreign keys and triggers.
    static Status pass_on(const RelationDescriptor& table, RelationLockMode mode,
                          StatementContext& context);

    // --- For who copies the rows while others write to the table
    /// The definition only. REQUIRES: no command places rows.
    Status define(const ast::AlterTableStatement& statement);
    bool writes_rows() const { return writes_rows_; }
    const NewValues& values() const { return values_; }
    /// The table, with new storage to copy the rows to.
    Result<RelationDescriptor> renewed();
    /// The rows are there: they were copied for the same definition.
    Status adopt(const RelationDescriptor& renewed);

  private:
    Status apply(const ast::AlterTableCommand& command);
    /// The rows follow the definition.
    Status settle_rows();
    /// Into new storage, with all indexes.
    Status write_rows();
    Status check_rows();
    /// Fills the indexes the table did not have before.
    Status build_new_indexes();
    /// Foreign keys that are new, or whose columns are.
    Status verify_references();
    Status save(const RelationDescriptor& changed);
    Result<ColumnDescriptor*> column_of(RelationDescriptor& table, std::string_view name);
    Status check_shape_unused() const;
    Status add_column(const ast::AlterTableCommand& command);
    /// The rows that there are get the default of the last column.
    Status fill_new_column(RelationDescriptor& changed);
    Status drop_column(const ast::AlterTableCommand& command);
    /// Columns computed from the one that goes.
    Status drop_generated_from(const ast::AlterTableCommand& command,
                               const ColumnDescriptor& column);
    Status validate_constraint(const ast::AlterTableCommand& command);
    static void mark_dropped(RelationDescriptor& table, std::int16_t number);
    Status remove_index(RelationDescriptor& table, Oid oid);
    Status alter_type(const ast::AlterTableCommand& command);
    /// Adapts checks, indexes and foreign keys to the new types, once all columns have theirs.
    Status finish_types();
    Status forget_statistics(std::int16_t column);
    /// Foreign keys from a column and to it.
    std::vector<ForeignKeyUse> foreign_keys_with(std::int16_t column);
    Status check_references(std::int16_t column);
    Status set_default(const ast::AlterTableCommand& command);
    Status drop_default(const ast::AlterTableCommand& command);
    Status drop_expression(const ast::AlterTableCommand& command);
    Status set_not_null(const ast::AlterTableCommand& command);
    Status drop_not_null(const ast::AlterTableCommand& command);
    Status alter_identity(const ast::AlterTableCommand& command);
    Status add_constraint(const ast::AlterTableCommand& command);
    /// The rows move from hidden ids to lie under the primary key: a look-up by it is one read.
    void place_under_key(RelationDescriptor& changed);
    /// ADD CONSTRAINT ... USING INDEX
    Status adopt_index(const ast::Constraint& syntax);
    Status alter_constraint(const ast::AlterTableCommand& command);
    Status drop_constraint(const ast::AlterTableCommand& command);
    /// Foreign keys of others stand on the key.
    Status drop_referencing(const ConstraintDescriptor& key, const IndexDescriptor& index,
                            bool cascade, RelationDescriptor& changed);
    /// Shards of the table's rows begin at these keys, at once and for good, whatever becomes of
    /// the transaction.
    Status split_at(const ast::AlterTableCommand& command);
    Status split_into(const ast::AlterTableCommand& command);
    Result<std::string> boundary(const ast::ExprList& values);
    Status split(const std::vector<std::string>& boundaries);
    Status split_slots(std::size_t count);
    /// Neighbouring shards become one until so many are left, in the same way.
    Status merge_into(const ast::AlterTableCommand& command);
    /// The tables that share the groups of this one, which stay as they are; itself first.
    Result<std::vector<RelationPtr>> lock_colocated();
    /// Hashed tables remember how many shards they have.
    Status remember_shards(const std::vector<RelationPtr>& tables, std::size_t count);
    Status require_cluster();
    Status set_options(const ast::AlterTableCommand& command);
    // alter_details.cpp
    Status set_statistics(const ast::AlterTableCommand& command);
    Status set_storage(const ast::AlterTableCommand& command);
    Status set_compression(const ast::AlterTableCommand& command);
    /// Supports only the option `compression`, the form in which pg_dump prints zstd and none.
    Status set_column_options(const ast::AlterTableCommand& command);
    Status enable_triggers(const ast::AlterTableCommand& command);
    // alter_family.cpp
    /// Refuses what would leave the table, or with ONLY its children, without what is inherited.
    Status check_inherited(const ast::AlterTableCommand& command, bool only) const;
    /// Of a descendant: what a command that `root` has carried out means for it.
    Status follow(const ast::AlterTableCommand& command, const RelationDescriptor& root, bool only);
    Status follow_columns(const ast::AlterTableCommand& command, const RelationDescriptor& root);
    /// What it has only by inheritance, and no parent has any more, goes or becomes its own.
    Status settle_orphans(bool keeps, ast::DropBehavior behavior);
    /// ADD CONSTRAINT of a check that the table has inherited makes it its own, too.
    Status adopt_check(const ast::Constraint& syntax);
    Status add_parent(const ast::AlterTableCommand& command);
    Status drop_parent(const ast::AlterTableCommand& command);
    // alter_partitions.cpp
    Status check_partitioning(const ast::AlterTableCommand& command, bool only) const;
    /// New ones of ONLY a partitioned table, until each partition has been given one.
    Status leave_indexes_invalid();
    /// Of a partition: gets the parts that its parent has, and loses those that it has no more.
    Status follow_partitioned();
    Status follow_triggers(const ast::AlterTableCommand& command);
    Status attach_partition(const ast::AlterTableCommand& command);
    // detach_partition.cpp
    Status detach_partition(const ast::AlterTableCommand& command);
    Status detach_concurrently(const ast::RelationName& name);
    /// Of the partition: it is a table of its own from now on.
    Status leave_parent();
    // cluster.cpp
    Status set_clustered(const ast::AlterTableCommand& command);
    // rule.cpp
    Status enable_rule(const ast::AlterTableCommand& command);
    // policy.cpp
    Status set_row_security(const ast::AlterTableCommand& command);
    /// The sequences of its columns go along.
    Status change_owner(const ast::AlterTableCommand& command);

    RelationPtr before_;  // what the rows are like
    RelationPtr table_;
    StatementContext& context_;
    NewValues values_;
    std::vector<std::int16_t> retyped_;  // columns that finish_types() has not seen yet
    RelationPtr before_retyping_;
    /// Otherwise they can be read as they are.
    bool writes_rows_ = false;
};

}  // namespace aerolith
