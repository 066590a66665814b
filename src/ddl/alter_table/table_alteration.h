#pragma once

#include "ddl/alter_table/altered_rows.h"
#include "parser/ast/alter_table.h"

namespace aerolith {

/// Returns true for SPLIT and MERGE commands, which change the table's shards immediately and cannot be rolled back.
bool changes_shards(const ast::AlterTableCommand& command);
/// Returns true if the command may have to be applied to the table's descendants too.
bool recurses_to_children(const ast::AlterTableCommand& command);
/// Returns the TriggerDescriptor::enabled code that an ENABLE or DISABLE command selects.
char firing_mode(const ast::AlterTableCommand& command);
/// Executes ALTER INDEX ... SET (...), RESET (...), SET TABLESPACE and SET STATISTICS.
Status set_index_options(const ast::AlterTableStatement& statement, StatementContext& context);
/// Executes ALTER TABLE, INDEX or MATERIALIZED VIEW ALL IN TABLESPACE.
Status move_all_in_tablespace(const ast::AlterTableStatement& statement, StatementContext& context);
/// Looks up and locks the table that ATTACH PARTITION names. Fails with 42501 unless the current role owns it.
Result<RelationPtr> lock_new_partition(const ast::AlterTableCommand& command,
                                       StatementContext& context);
/// Executes ALTER INDEX ... ATTACH PARTITION.
Status attach_index_partition(const ast::AlterTableStatement& statement, StatementContext& context);

/// Executes ALTER TABLE on one table. Each subcommand changes the definition left by the previous one. Rows are
/// rewritten or validated at the end, in a single pass (PostgreSQL manual, ALTER TABLE, "Notes").
class TableAlteration {
  public:
    TableAlteration(RelationPtr table, StatementContext& context)
        : before_(table), table_(std::move(table)), context_(context) {}

    /// Applies the statement to the table and, for subcommands that recurse, to its descendants.
    Status apply(const ast::AlterTableStatement& statement);
    /// Propagates the indexes, foreign keys and triggers of a partitioned table to its partitions, locking them in
    /// `mode`. Does nothing for other tables.
    static Status propagate_to_partitions(const RelationDescriptor& table, RelationLockMode mode,
                                          StatementContext& context);

    // --- For OnlineAlterTable, which copies the rows itself while the table accepts writes.
    /// Applies the statement to the table's definition only and leaves the rows alone.
    /// REQUIRES: changes_shards() is false for every subcommand.
    Status define(const ast::AlterTableStatement& statement);
    /// Returns true if the changes so far require a table rewrite.
    bool writes_rows() const { return writes_rows_; }
    const NewValues& values() const { return values_; }
    /// Returns the altered descriptor with newly allocated storage to copy the rows into.
    Result<RelationDescriptor> rewritten();
    /// Switches the table to the storage of `rewritten`, a result of rewritten() into which the converted rows have been
    /// copied, and verifies foreign keys.
    Status adopt(const RelationDescriptor& rewritten);

    // --- For callers that have descriptors instead of a statement. They check privileges and lock the table.
    /// Stores the new definition.
    Status save(RelationDescriptor changed);
    /// Rewrites or validates the rows to match the new definition.
    Status rewrite_or_validate_rows();
    /// Makes `table` a partition. `validated_bound` is called once the tables are locked; see partition_bound.h.
    /// REQUIRES: `table` is locked in ACCESS EXCLUSIVE mode.
    Status attach_partition(const RelationPtr& table,
                            const std::function<Result<PartitionBound>()>& validated_bound);

  private:
    Status apply(const ast::AlterTableCommand& command);
    /// Rewrites the rows and all indexes into new storage.
    Status write_rows();
    Status check_rows();
    /// Fills the indexes the table did not have before.
    Status build_new_indexes();
    /// Validates foreign keys that are new or whose columns have new values.
    Status verify_references();
    Result<ColumnDescriptor*> column_of(RelationDescriptor& table, std::string_view name);
    Status check_row_type_unused() const;
    Status add_column(const ast::AlterTableCommand& command);
    /// Arranges for existing rows to get the default value of the newly added last column.
    Status fill_new_column(RelationDescriptor& changed);
    Status drop_column(const ast::AlterTableCommand& command);
    /// Drops the generated columns that read `column`. Fails with 2BP01 without CASCADE.
    Status drop_generated_from(const ast::AlterTableCommand& command,
                               const ColumnDescriptor& column);
    Status validate_constraint(const ast::AlterTableCommand& command);
    static void mark_dropped(RelationDescriptor& table, std::int16_t number);
    Status remove_index(RelationDescriptor& table, Oid oid);
    Status alter_type(const ast::AlterTableCommand& command);
    /// Adapts CHECK constraints, indexes and foreign keys to changed column types. Called after all type changes of the
    /// statement have been applied.
    Status finish_types();
    /// Updates the stored values of the table's row type after columns were added to `had` or dropped from it.
    Status reshape_row_type(const RelationDescriptor& had);
    /// Returns the foreign keys that include `column` on the referencing or the referenced side.
    std::vector<ForeignKeyUse> foreign_keys_with(std::int16_t column);
    Status check_references(std::int16_t column);
    /// Implements SET DEFAULT and DROP DEFAULT.
    Status change_default(const ast::AlterTableCommand& command);
    Status set_expression(const ast::AlterTableCommand& command);
    Status drop_expression(const ast::AlterTableCommand& command);
    Status drop_not_null(const ast::AlterTableCommand& command);
    /// Implements SET NOT NULL, SET STORAGE, SET COMPRESSION and the commands for identity columns.
    Status change_column(const ast::AlterTableCommand& command);
    Status add_constraint(const ast::AlterTableCommand& command);
    /// Rekeys the rows from hidden row ids to the primary key, so that a lookup by key takes one read.
    void rekey_by_primary_key(RelationDescriptor& changed);
    /// Implements ADD CONSTRAINT ... USING INDEX.
    Status adopt_index(const ast::Constraint& syntax);
    Status alter_constraint(const ast::AlterTableCommand& command);
    Status drop_constraint(const ast::AlterTableCommand& command);
    /// Splits the table's shards at the given keys. Takes effect immediately and is not undone by a rollback.
    Status split_at(const ast::AlterTableCommand& command);
    Status split_into(const ast::AlterTableCommand& command);
    Result<std::string> boundary(const ast::ExprList& values);
    Status split(const std::vector<std::string>& boundaries);
    Status split_slots(std::size_t count);
    /// Merges adjacent shards until the requested number remains. Takes effect immediately and is not undone by a
    /// rollback.
    Status merge_into(const ast::AlterTableCommand& command);
    /// Locks the table and all tables colocated with it, and returns them with this table first.
    Result<std::vector<RelationPtr>> lock_colocated();
    /// Stores the new shard count in the descriptors of the hash-sharded `tables`.
    Status store_shard_count(const std::vector<RelationPtr>& tables, std::size_t count);
    Status require_cluster();
    Status set_options(const ast::AlterTableCommand& command);
    Status set_statistics(const ast::AlterTableCommand& command);
    /// Implements ALTER COLUMN ... SET (...). In addition to PostgreSQL's options it has `compression`, which is how
    /// pg_dump prints the methods zstd and none, and for the same reason `virtual`.
    Status set_column_options(const ast::AlterTableCommand& command);
    Status enable_triggers(const ast::AlterTableCommand& command);
    /// Rejects a command that would make the table, or with ONLY its children, inconsistent with the inherited
    /// definition.
    Status check_inherited(const ast::AlterTableCommand& command, bool only) const;
    /// Propagates a command that was executed on the ancestor table `root` to this table. `only` is true for ALTER
    /// TABLE ONLY.
    Status follow(const ast::AlterTableCommand& command, const RelationDescriptor& root, bool only);
    Status follow_columns(const ast::AlterTableCommand& command);
    /// Handles inherited columns and constraints that no parent table has any more: makes them local if `keeps` is
    /// true, and drops them otherwise.
    Status resolve_orphans(bool keeps, ast::DropBehavior behavior);
    /// Implements ADD CONSTRAINT for a CHECK that the table already inherits, by also marking it as local.
    Status adopt_check(const ast::Constraint& syntax);
    Status add_parent(const ast::AlterTableCommand& command);
    Status drop_parent(const ast::AlterTableCommand& command);
    Status check_partitioning(const ast::AlterTableCommand& command, bool only) const;
    /// Marks new indexes of ALTER TABLE ONLY on a partitioned table invalid, until every partition has one attached.
    Status leave_indexes_invalid();
    /// Synchronizes this partition's indexes, constraints and triggers with those of its parent.
    Status sync_with_parent();
    Status follow_triggers(const ast::AlterTableCommand& command, const RelationDescriptor& named);
    Status detach_partition(const ast::AlterTableCommand& command);
    Status detach_concurrently(const ast::RelationName& name);
    /// Detaches this partition from its parent, making it a standalone table.
    Status detach_from_parent();
    Status set_replica_identity(const ast::AlterTableCommand& command);
    /// Implements OF and NOT OF.
    Status set_table_type(const ast::AlterTableCommand& command);
    Status set_tablespace(const ast::AlterTableCommand& command);
    /// Implements SET LOGGED and SET UNLOGGED, for the relation and the sequences that it owns.
    Status set_logged(const ast::AlterTableCommand& command);
    Status set_access_method(const ast::AlterTableCommand& command);
    Status set_foreign_options(const ast::AlterTableCommand& command);
    Status set_clustered(const ast::AlterTableCommand& command);
    Status enable_rule(const ast::AlterTableCommand& command);
    Status set_row_security(const ast::AlterTableCommand& command);
    /// Changes the owner of the table and of the sequences that its columns own.
    Status change_owner(const ast::AlterTableCommand& command);

    RelationPtr before_;  // the definition that the stored rows match
    RelationPtr table_;
    StatementContext& context_;
    NewValues values_;
    std::vector<std::int16_t> retyped_;  // columns that finish_types() has not seen yet
    RelationPtr before_retyping_;
    /// True if the table must be rewritten. Otherwise the stored rows remain readable as they are.
    bool writes_rows_ = false;
    bool is_only_ = false;  // ALTER TABLE ONLY
};

}  // namespace aerolith
