#include "ddl/handlers.h"

namespace aerolith {
namespace {

struct UtilityEntry {
    ast::StatementKind kind;
    UtilityHandler handler;
};

constexpr UtilityEntry kUtilities[] = {
    {ast::StatementKind::kCreateTable, execute_create_table},
    {ast::StatementKind::kCreateTableAs, execute_create_table_as},
    {ast::StatementKind::kCluster, execute_cluster},
    {ast::StatementKind::kCreateIndex, execute_create_index},
    {ast::StatementKind::kCreateSchema, execute_create_schema},
    {ast::StatementKind::kCreateExtension, execute_create_extension},
    {ast::StatementKind::kCreateSequence, execute_create_sequence},
    {ast::StatementKind::kAlterSequence, execute_alter_sequence},
    {ast::StatementKind::kCreateRoutine, execute_create_routine},
    {ast::StatementKind::kAlterRoutine, execute_alter_routine},
    {ast::StatementKind::kTextSearch, execute_text_search},
    {ast::StatementKind::kCreateAggregate, execute_create_aggregate},
    {ast::StatementKind::kCreateOperator, execute_create_operator},
    {ast::StatementKind::kAlterOperator, execute_alter_operator},
    {ast::StatementKind::kCreateCast, execute_create_cast},
    {ast::StatementKind::kCreateTrigger, execute_create_trigger},
    {ast::StatementKind::kCreateEventTrigger, execute_create_event_trigger},
    {ast::StatementKind::kAlterEventTrigger, execute_alter_event_trigger},
    {ast::StatementKind::kCreateForeignWrapper, execute_create_foreign_wrapper},
    {ast::StatementKind::kCreateForeignServer, execute_create_foreign_server},
    {ast::StatementKind::kCreateRule, execute_create_rule},
    {ast::StatementKind::kPolicy, execute_policy},
    {ast::StatementKind::kCreateType, execute_create_type},
    {ast::StatementKind::kCreateDomain, execute_create_domain},
    {ast::StatementKind::kAlterType, execute_alter_type},
    {ast::StatementKind::kAlterObjectSchema, execute_alter_object_schema},
    {ast::StatementKind::kDrop, execute_drop},
    {ast::StatementKind::kAlterTable, execute_alter_table},
    {ast::StatementKind::kAdministration, execute_administration},
    {ast::StatementKind::kRename, execute_rename},
    {ast::StatementKind::kCreateView, execute_create_view},
    {ast::StatementKind::kVacuum, execute_vacuum},
    {ast::StatementKind::kRefreshMaterializedView, execute_refresh},
    {ast::StatementKind::kReindex, execute_reindex},
    {ast::StatementKind::kCheckpoint, execute_checkpoint},
    {ast::StatementKind::kCreateRole, execute_create_role},
    {ast::StatementKind::kAlterRole, execute_alter_role},
    {ast::StatementKind::kAlterRoleSet, execute_alter_role_set},
    {ast::StatementKind::kDropRole, execute_drop_role},
    {ast::StatementKind::kOwned, execute_owned},
    {ast::StatementKind::kAlterDatabase, execute_alter_database},
    {ast::StatementKind::kDropDatabase, execute_drop_database},
    {ast::StatementKind::kComment, execute_comment},
    {ast::StatementKind::kGrant, execute_grant},
    {ast::StatementKind::kGrantRole, execute_grant_role},
    {ast::StatementKind::kAlterOwner, execute_alter_owner},
    {ast::StatementKind::kTruncate, execute_truncate},
};

}  // namespace

UtilityHandler find_utility(ast::StatementKind kind) {
    for (const UtilityEntry& entry : kUtilities) {
        if (entry.kind == kind) return entry.handler;
    }
    return nullptr;
}

}  // namespace aerolith
