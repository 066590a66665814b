#pragma once

#include "parser/ast/create_table.h"
#include "parser/ast/object.h"

namespace aerolith::ast {

/// The subcommands of ALTER TABLE. The comment on an enumerator lists the fields of AlterTableCommand that hold its
/// operands.
enum class AlterTableKind : std::uint8_t {
    kAddColumn,
    kDropColumn,
    kAlterColumnType,  ///< `definition` has the type and collation; `expr` is USING.
    kSetDefault,       ///< `expr` is the new default.
    kDropDefault,
    kSetNotNull,
    kDropNotNull,
    kSetExpression,  ///< `expr` is the new generation expression.
    kDropExpression,
    kAddIdentity,  ///< `constraint` is the GENERATED ... AS IDENTITY clause.
    kSetIdentity,  ///< `options` are the changed identity options.
    kDropIdentity,
    kSetStatistics,     ///< `number` is the statistics target.
    kSetStorage,        ///< `name2` is the storage mode.
    kSetCompression,    ///< `name2` is the compression method.
    kSetColumnOptions,  ///< `options` are the column options to set.
    kResetColumnOptions,
    kAddConstraint,  ///< `constraint` is the new constraint.
    kDropConstraint,
    kAlterConstraint,  ///< `constraint` has the name and the new deferrability.
    kValidateConstraint,
    kChangeOwner,    ///< `owner` is the new owner.
    kSetTablespace,  ///< `name` is the new tablespace.
    kSetLogged,
    kSetUnlogged,
    kSetAccessMethod,  ///< `name` is the new access method.
    kSetOptions,       ///< `options` are the storage parameters to set.
    kResetOptions,
    /// `name2` is "default", "full", "nothing" or "index"; for "index", `name` is the index.
    kReplicaIdentity,
    kClusterOn,  ///< `name` is the index to cluster on.
    kSetWithoutCluster,
    kSetWithoutOids,
    kInherit,  ///< `relation` is the parent table.
    kNoInherit,
    kOf,  ///< `type` is the composite type of OF type_name.
    kNotOf,
    /// `name` is the trigger, "all" or "user". `name2` is "always", "replica" or empty.
    kEnableTrigger,
    kDisableTrigger,
    kEnableRule,
    kDisableRule,
    kEnableRowSecurity,
    kDisableRowSecurity,
    kForceRowSecurity,
    kNoForceRowSecurity,
    kAttachPartition,  ///< `relation` is the partition and `bound` its bound.
    /// `relation` is the partition. `number` is 1 for CONCURRENTLY and 2 for FINALIZE.
    kDetachPartition,
    /// `options` are the changes of OPTIONS (...). `name` is the column, or empty for the foreign table itself.
    kForeignOptions,
    kSplitAt,    ///< `query` is the VALUES list of the keys at which to split the table's shards.
    kSplitInto,  ///< `number` is the number of shards to split into.
    kMergeInto,  ///< `number` is the number of shards to merge into.
};

/// One subcommand of ALTER TABLE. `kind` determines which fields are set.
struct AlterTableCommand {
    AlterTableKind kind = AlterTableKind::kAddColumn;
    std::string_view name;  ///< Name of the column, constraint or other affected object.
    /// A second word operand, such as a storage mode. Its meaning depends on `kind`.
    std::string_view name2;
    const ColumnDefinition* definition = nullptr;
    const Constraint* constraint = nullptr;
    const Expr* expr = nullptr;
    List<Option> options;
    const RoleSpec* owner = nullptr;
    RelationName relation;
    const PartitionBound* bound = nullptr;
    const TypeName* type = nullptr;
    const SelectStatement* query = nullptr;
    int number = 0;
    DropBehavior behavior = DropBehavior::kRestrict;
    bool missing_ok = false;  ///< True if the subcommand has IF EXISTS or IF NOT EXISTS.
    int location = -1;
};

/// ALTER TABLE, INDEX, VIEW, SEQUENCE or MATERIALIZED VIEW with a list of subcommands. RENAME and SET SCHEMA are
/// separate statements (alter_object.h).
struct AlterTableStatement : StatementOf<StatementKind::kAlterTable> {
    ObjectType object_type = ObjectType::kTable;
    RelationName relation;
    bool only = false;
    bool if_exists = false;
    List<AlterTableCommand> commands;
    /// The source of ALL IN TABLESPACE, which replaces `relation`. The only command is then SET TABLESPACE.
    std::string_view all_in_tablespace;
    List<RoleSpec> owners;  ///< OWNED BY of ALL IN TABLESPACE.
    bool nowait = false;
};

}  // namespace aerolith::ast
