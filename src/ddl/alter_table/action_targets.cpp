#include "ddl/alter_table/action_targets.h"
#include "ddl/names.h"

namespace aerolith {
namespace {

struct AlterAction {
    ast::AlterTableKind kind;
    std::string_view words;
    std::string_view targets;  ///< the RelationKind letters of the relations that it applies to
    AlterPass pass = AlterPass::kOther;
    RelationLockMode lock = RelationLockMode::kAccessExclusive;
};

const AlterAction& action_of(ast::AlterTableKind kind) {
    using enum ast::AlterTableKind;
    using enum RelationLockMode;
    using Pass = AlterPass;
    static constexpr AlterAction kActions[] = {
        {kAddColumn, "ADD COLUMN", "rf", Pass::kAddColumn},
        {kDropColumn, "DROP COLUMN", "rf", Pass::kDrop},
        {kAlterColumnType, "ALTER COLUMN ... SET DATA TYPE", "rf", Pass::kAlterType},
        {kSetDefault, "ALTER COLUMN ... SET DEFAULT", "rvf", Pass::kAddConstraint},
        {kDropDefault, "ALTER COLUMN ... SET DEFAULT", "rvf", Pass::kDrop},
        {kSetNotNull, "ALTER COLUMN ... SET NOT NULL", "rf", Pass::kChangeColumn},
        {kDropNotNull, "ALTER COLUMN ... DROP NOT NULL", "rf", Pass::kDrop},
        {kSetExpression, "ALTER COLUMN ... SET EXPRESSION", "rf", Pass::kChangeColumn},
        {kDropExpression, "ALTER COLUMN ... DROP EXPRESSION", "rf", Pass::kDrop},
        {kAddIdentity, "ALTER COLUMN ... ADD IDENTITY", "rf", Pass::kAddConstraint},
        {kSetIdentity, "ALTER COLUMN ... SET", "rf"},
        {kDropIdentity, "ALTER COLUMN ... DROP IDENTITY", "rf", Pass::kDrop},
        {kSetStatistics, "ALTER COLUMN ... SET STATISTICS", "rmif", Pass::kOther,
         kShareUpdateExclusive},
        {kSetStorage, "ALTER COLUMN ... SET STORAGE", "rmf"},
        {kSetCompression, "ALTER COLUMN ... SET COMPRESSION", "rm"},
        {kSetColumnOptions, "ALTER COLUMN ... SET", "rmf", Pass::kOther, kShareUpdateExclusive},
        {kResetColumnOptions, "ALTER COLUMN ... RESET", "rmf", Pass::kOther, kShareUpdateExclusive},
        {kAddConstraint, "ADD CONSTRAINT", "rf", Pass::kAddConstraint},
        {kDropConstraint, "DROP CONSTRAINT", "rf", Pass::kDrop},
        {kAlterConstraint, "ALTER CONSTRAINT", "r"},
        {kValidateConstraint, "VALIDATE CONSTRAINT", "rf", Pass::kOther, kShareUpdateExclusive},
        {kChangeOwner, "OWNER TO", "rvmifS"},
        {kSetTablespace, "SET TABLESPACE", "rmi"},
        {kSetLogged, "SET LOGGED", "rS"},
        {kSetUnlogged, "SET UNLOGGED", "rS"},
        {kSetAccessMethod, "SET ACCESS METHOD", "rm"},
        {kSetOptions, "SET", "rvmi", Pass::kOther, kShareUpdateExclusive},
        {kResetOptions, "RESET", "rvmi", Pass::kOther, kShareUpdateExclusive},
        {kReplicaIdentity, "REPLICA IDENTITY", "rm"},
        {kClusterOn, "CLUSTER ON", "rm", Pass::kOther, kShareUpdateExclusive},
        {kSetWithoutCluster, "SET WITHOUT CLUSTER", "rm", Pass::kOther, kShareUpdateExclusive},
        {kSetWithoutOids, "SET WITHOUT OIDS", "rf"},
        {kInherit, "INHERIT", "rf"},
        {kNoInherit, "NO INHERIT", "rf"},
        {kOf, "OF", "r"},
        {kNotOf, "NOT OF", "r"},
        {kEnableTrigger, "ENABLE TRIGGER", "rf", Pass::kOther, kShareRowExclusive},
        {kDisableTrigger, "DISABLE TRIGGER", "rf", Pass::kOther, kShareRowExclusive},
        {kEnableRule, "ENABLE RULE", "r"},
        {kDisableRule, "DISABLE RULE", "r"},
        {kEnableRowSecurity, "ENABLE ROW SECURITY", "r"},
        {kDisableRowSecurity, "DISABLE ROW SECURITY", "r"},
        {kForceRowSecurity, "FORCE ROW SECURITY", "r"},
        {kNoForceRowSecurity, "NO FORCE ROW SECURITY", "r"},
        {kAttachPartition, "ATTACH PARTITION", "ri", Pass::kOther, kShareUpdateExclusive},
        {kDetachPartition, "DETACH PARTITION", "r"},
        {kForeignOptions, "OPTIONS", "f"},
        {kSplitAt, "SPLIT AT", "r", Pass::kOther, kAccessShare},
        {kSplitInto, "SPLIT INTO", "r", Pass::kOther, kAccessShare},
        {kMergeInto, "MERGE INTO", "r", Pass::kOther, kAccessShare},
    };
    const AlterAction* action = std::ranges::find(kActions, kind, &AlterAction::kind);
    ASSERT(action != std::end(kActions));
    return *action;
}

Status check_named_kind(const ast::AlterTableStatement& statement, RelationKind kind) {
    // ALTER TABLE accepts every kind of relation.
    const RelationKind named = relation_kind_of(statement.object_type).value_or(kind);
    if (named == kind || named == RelationKind::kTable) return {};
    return error(SqlState::kWrongObjectType, "\"{}\" is not {} {}", statement.relation.name,
                 named == RelationKind::kIndex ? "an" : "a", relation_kind_name(named));
}

bool fits_partitioning(ast::AlterTableKind kind, bool is_partitioned) {
    using enum ast::AlterTableKind;
    return is_partitioned ? kind != kSetLogged && kind != kSetUnlogged
                          : kind != kAttachPartition && kind != kDetachPartition;
}

Status check_foreign_table_constraints(const ast::AlterTableCommand& command) {
    using enum ast::ConstraintKind;
    constexpr std::pair<ast::ConstraintKind, std::string_view> kEnforced[] = {
        {kPrimaryKey, "primary key"},
        {kUnique, "unique"},
        {kForeignKey, "foreign key"},
        {kExclusion, "exclusion"}};
    for (const auto& [kind, words] : kEnforced)
        if ((command.constraint && command.constraint->kind == kind) ||
            (command.definition &&
             std::ranges::count(command.definition->constraints, kind, &ast::Constraint::kind) > 0))
            return error(SqlState::kFeatureNotSupported,
                         "{} constraints are not supported on foreign tables", words);
    return {};
}

}  // namespace

AlterPass pass_of(const ast::AlterTableCommand& command) {
    using enum ast::ConstraintKind;
    if (command.kind == ast::AlterTableKind::kAddConstraint) {
        const ast::ConstraintKind added = command.constraint->kind;
        if (added == kPrimaryKey || added == kUnique || added == kExclusion)
            return AlterPass::kAddKey;
        if (added == kNotNull)
            return AlterPass::kChangeColumn;  // before a key or an identity needs it
    }
    return action_of(command.kind).pass;
}

RelationLockMode lock_of(const ast::AlterTableCommand& command) {
    using enum ast::AlterTableKind;
    if (command.kind == kDetachPartition && command.number != 0)
        return RelationLockMode::kShareUpdateExclusive;
    // The option `virtual` rewrites the table.
    if (command.kind == kSetColumnOptions &&
        std::ranges::count(command.options, "virtual", &ast::Option::name) > 0)
        return RelationLockMode::kAccessExclusive;
    if (command.kind == kAddConstraint &&
        command.constraint->kind == ast::ConstraintKind::kForeignKey)
        return RelationLockMode::kShareRowExclusive;
    return action_of(command.kind).lock;
}

Status check_alter_target(const ast::AlterTableStatement& statement, RelationKind kind,
                          bool is_partitioned) {
    TRY(check_named_kind(statement, kind));
    for (const ast::AlterTableCommand& command : statement.commands) {
        const AlterAction& action = action_of(command.kind);
        const bool is_column_options =
            command.kind == ast::AlterTableKind::kForeignOptions && !command.name.empty();
        if (std::ranges::count(action.targets, static_cast<char>(kind)) == 0 ||
            !fits_partitioning(command.kind, is_partitioned))
            return error(SqlState::kWrongObjectType,
                         "ALTER action {}{} cannot be performed on relation \"{}\"",
                         is_column_options ? "ALTER COLUMN ... " : "", action.words,
                         statement.relation.name)
                .detail(fmt::format("This operation is not supported for {}{}{}.",
                                    is_partitioned ? "partitioned " : "", relation_kind_name(kind),
                                    kind == RelationKind::kIndex ? "es" : "s"));
        if (kind == RelationKind::kForeignTable) TRY(check_foreign_table_constraints(command));
        const bool is_attach = command.kind == ast::AlterTableKind::kAttachPartition;
        if (statement.commands.size() > 1 &&
            (is_attach || command.kind == ast::AlterTableKind::kDetachPartition))
            return error(SqlState::kSyntaxError, "{} cannot be combined with other changes",
                         action.words);
        if (is_attach && kind == RelationKind::kIndex && command.bound)
            return error(SqlState::kInvalidObjectDefinition, "\"{}\" is not a partitioned table",
                         statement.relation.name);
    }
    return {};
}

}  // namespace aerolith
