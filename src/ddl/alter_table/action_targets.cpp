#include "ddl/alter_table/action_targets.h"
#include "ddl/names.h"

namespace aerolith {
namespace {

struct AlterAction {
    ast::AlterTableKind kind;
    std::string_view words;
    std::string_view targets;  ///< the RelationKind letters of the relations that it applies to
};

constexpr AlterAction kAlterActions[] = {
    {ast::AlterTableKind::kAddColumn, "ADD COLUMN", "rf"},
    {ast::AlterTableKind::kDropColumn, "DROP COLUMN", "rf"},
    {ast::AlterTableKind::kAlterColumnType, "ALTER COLUMN ... SET DATA TYPE", "rf"},
    {ast::AlterTableKind::kSetDefault, "ALTER COLUMN ... SET DEFAULT", "rvf"},
    {ast::AlterTableKind::kDropDefault, "ALTER COLUMN ... SET DEFAULT", "rvf"},
    {ast::AlterTableKind::kSetNotNull, "ALTER COLUMN ... SET NOT NULL", "rf"},
    {ast::AlterTableKind::kDropNotNull, "ALTER COLUMN ... DROP NOT NULL", "rf"},
    {ast::AlterTableKind::kSetExpression, "ALTER COLUMN ... SET EXPRESSION", "rf"},
    {ast::AlterTableKind::kDropExpression, "ALTER COLUMN ... DROP EXPRESSION", "rf"},
    {ast::AlterTableKind::kAddIdentity, "ALTER COLUMN ... ADD IDENTITY", "rf"},
    {ast::AlterTableKind::kSetIdentity, "ALTER COLUMN ... SET", "rf"},
    {ast::AlterTableKind::kDropIdentity, "ALTER COLUMN ... DROP IDENTITY", "rf"},
    {ast::AlterTableKind::kSetStatistics, "ALTER COLUMN ... SET STATISTICS", "rmif"},
    {ast::AlterTableKind::kSetStorage, "ALTER COLUMN ... SET STORAGE", "rmf"},
    {ast::AlterTableKind::kSetCompression, "ALTER COLUMN ... SET COMPRESSION", "rm"},
    {ast::AlterTableKind::kSetColumnOptions, "ALTER COLUMN ... SET", "rmf"},
    {ast::AlterTableKind::kResetColumnOptions, "ALTER COLUMN ... RESET", "rmf"},
    {ast::AlterTableKind::kAddConstraint, "ADD CONSTRAINT", "rf"},
    {ast::AlterTableKind::kDropConstraint, "DROP CONSTRAINT", "rf"},
    {ast::AlterTableKind::kAlterConstraint, "ALTER CONSTRAINT", "r"},
    {ast::AlterTableKind::kValidateConstraint, "VALIDATE CONSTRAINT", "rf"},
    {ast::AlterTableKind::kChangeOwner, "OWNER TO", "rvmifS"},
    {ast::AlterTableKind::kSetTablespace, "SET TABLESPACE", "rmi"},
    {ast::AlterTableKind::kSetLogged, "SET LOGGED", "rS"},
    {ast::AlterTableKind::kSetUnlogged, "SET UNLOGGED", "rS"},
    {ast::AlterTableKind::kSetAccessMethod, "SET ACCESS METHOD", "rm"},
    {ast::AlterTableKind::kSetOptions, "SET", "rvmi"},
    {ast::AlterTableKind::kResetOptions, "RESET", "rvmi"},
    {ast::AlterTableKind::kReplicaIdentity, "REPLICA IDENTITY", "rm"},
    {ast::AlterTableKind::kClusterOn, "CLUSTER ON", "rm"},
    {ast::AlterTableKind::kSetWithoutCluster, "SET WITHOUT CLUSTER", "rm"},
    {ast::AlterTableKind::kSetWithoutOids, "SET WITHOUT OIDS", "rf"},
    {ast::AlterTableKind::kInherit, "INHERIT", "rf"},
    {ast::AlterTableKind::kNoInherit, "NO INHERIT", "rf"},
    {ast::AlterTableKind::kOf, "OF", "r"},
    {ast::AlterTableKind::kNotOf, "NOT OF", "r"},
    {ast::AlterTableKind::kEnableTrigger, "ENABLE TRIGGER", "rf"},
    {ast::AlterTableKind::kDisableTrigger, "DISABLE TRIGGER", "rf"},
    {ast::AlterTableKind::kEnableRule, "ENABLE RULE", "r"},
    {ast::AlterTableKind::kDisableRule, "DISABLE RULE", "r"},
    {ast::AlterTableKind::kEnableRowSecurity, "ENABLE ROW SECURITY", "r"},
    {ast::AlterTableKind::kDisableRowSecurity, "DISABLE ROW SECURITY", "r"},
    {ast::AlterTableKind::kForceRowSecurity, "FORCE ROW SECURITY", "r"},
    {ast::AlterTableKind::kNoForceRowSecurity, "NO FORCE ROW SECURITY", "r"},
    {ast::AlterTableKind::kAttachPartition, "ATTACH PARTITION", "ri"},
    {ast::AlterTableKind::kDetachPartition, "DETACH PARTITION", "r"},
    {ast::AlterTableKind::kForeignOptions, "OPTIONS", "f"},
    {ast::AlterTableKind::kSplitAt, "SPLIT AT", "r"},
    {ast::AlterTableKind::kSplitInto, "SPLIT INTO", "r"},
    {ast::AlterTableKind::kMergeInto, "MERGE INTO", "r"},
};

Status check_named_kind(const ast::AlterTableStatement& statement, RelationKind kind) {
    // ALTER TABLE accepts every kind of relation.
    const RelationKind named = relation_kind_of(statement.object_type).value_or(kind);
    if (named == kind || named == RelationKind::kTable) return {};
    return error(SqlState::kWrongObjectType, "\"{}\" is not {} {}", statement.relation.name,
                 named == RelationKind::kIndex ? "an" : "a", relation_kind_name(named));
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

Status check_alter_target(const ast::AlterTableStatement& statement, RelationKind kind,
                          bool is_partitioned) {
    TRY(check_named_kind(statement, kind));
    for (const ast::AlterTableCommand& command : statement.commands) {
        const auto action = std::ranges::find(kAlterActions, command.kind, &AlterAction::kind);
        ASSERT(action != std::end(kAlterActions));
        const bool is_column_options =
            command.kind == ast::AlterTableKind::kForeignOptions && !command.name.empty();
        if (std::ranges::count(action->targets, static_cast<char>(kind)) == 0)
            return error(SqlState::kWrongObjectType,
                         "ALTER action {}{} cannot be performed on relation \"{}\"",
                         is_column_options ? "ALTER COLUMN ... " : "", action->words,
                         statement.relation.name)
                .detail(fmt::format("This operation is not supported for {}{}{}.",
                                    is_partitioned ? "partitioned " : "", relation_kind_name(kind),
                                    kind == RelationKind::kIndex ? "es" : "s"));
        if (kind == RelationKind::kForeignTable) TRY(check_foreign_table_constraints(command));
        const bool is_attach = command.kind == ast::AlterTableKind::kAttachPartition;
        if (statement.commands.size() > 1 &&
            (is_attach || command.kind == ast::AlterTableKind::kDetachPartition))
            return error(SqlState::kSyntaxError, "{} cannot be combined with other changes",
                         action->words);
        if (is_attach && kind == RelationKind::kIndex && command.bound)
            return error(SqlState::kInvalidObjectDefinition, "\"{}\" is not a partitioned table",
                         statement.relation.name);
    }
    return {};
}

}  // namespace aerolith
