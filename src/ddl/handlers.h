#pragma once

#include "ddl/statement_context.h"

namespace aerolith {

/// The handlers of the utility statements, registered in list.cpp. Each executes one kind of statement and returns its
/// command tag.
Result<std::string> execute_create_table(const ast::Statement& statement,
                                         StatementContext& context);
Result<std::string> execute_create_table_as(const ast::Statement& statement,
                                            StatementContext& context);
Result<std::string> execute_create_index(const ast::Statement& statement,
                                         StatementContext& context);
Result<std::string> execute_create_extension(const ast::Statement& statement,
                                             StatementContext& context);
Result<std::string> execute_create_schema(const ast::Statement& statement,
                                          StatementContext& context);
Result<std::string> execute_create_sequence(const ast::Statement& statement,
                                            StatementContext& context);
Result<std::string> execute_alter_sequence(const ast::Statement& statement,
                                           StatementContext& context);
Result<std::string> execute_create_routine(const ast::Statement& statement,
                                           StatementContext& context);
Result<std::string> execute_alter_routine(const ast::Statement& statement,
                                          StatementContext& context);
Result<std::string> execute_text_search(const ast::Statement& statement, StatementContext& context);
Result<std::string> execute_create_aggregate(const ast::Statement& statement,
                                             StatementContext& context);
Result<std::string> execute_create_operator(const ast::Statement& statement,
                                            StatementContext& context);
Result<std::string> execute_alter_operator(const ast::Statement& statement,
                                           StatementContext& context);
Result<std::string> execute_create_cast(const ast::Statement& statement, StatementContext& context);
Result<std::string> execute_create_trigger(const ast::Statement& statement,
                                           StatementContext& context);
Result<std::string> execute_create_event_trigger(const ast::Statement& statement,
                                                 StatementContext& context);
Result<std::string> execute_create_foreign_wrapper(const ast::Statement& statement,
                                                   StatementContext& context);
Result<std::string> execute_create_foreign_server(const ast::Statement& statement,
                                                  StatementContext& context);
Result<std::string> execute_alter_event_trigger(const ast::Statement& statement,
                                                StatementContext& context);
Result<std::string> execute_owned(const ast::Statement& statement, StatementContext& context);
Result<std::string> execute_create_rule(const ast::Statement& statement, StatementContext& context);
Result<std::string> execute_policy(const ast::Statement& statement, StatementContext& context);
Result<std::string> execute_create_type(const ast::Statement& statement, StatementContext& context);
Result<std::string> execute_create_domain(const ast::Statement& statement,
                                          StatementContext& context);
Result<std::string> execute_alter_type(const ast::Statement& statement, StatementContext& context);
Result<std::string> execute_alter_object_schema(const ast::Statement& statement,
                                                StatementContext& context);
Result<std::string> execute_drop(const ast::Statement& statement, StatementContext& context);
Result<std::string> execute_alter_table(const ast::Statement& statement, StatementContext& context);
Result<std::string> execute_administration(const ast::Statement& statement,
                                           StatementContext& context);
Result<std::string> execute_rename(const ast::Statement& statement, StatementContext& context);
Result<std::string> execute_create_view(const ast::Statement& statement, StatementContext& context);
Result<std::string> execute_refresh(const ast::Statement& statement, StatementContext& context);
Result<std::string> execute_reindex(const ast::Statement& statement, StatementContext& context);
Result<std::string> execute_cluster(const ast::Statement& statement, StatementContext& context);
Result<std::string> execute_vacuum(const ast::Statement& statement, StatementContext& context);
Result<std::string> execute_checkpoint(const ast::Statement& statement, StatementContext& context);
Result<std::string> execute_create_role(const ast::Statement& statement, StatementContext& context);
Result<std::string> execute_alter_role_set(const ast::Statement& statement,
                                           StatementContext& context);
Status rename_role(std::string_view name, std::string_view new_name, StatementContext& context);
Result<std::string> execute_alter_role(const ast::Statement& statement, StatementContext& context);
Result<std::string> execute_drop_role(const ast::Statement& statement, StatementContext& context);
Result<std::string> execute_alter_database(const ast::Statement& statement,
                                           StatementContext& context);
Result<std::string> execute_drop_database(const ast::Statement& statement,
                                          StatementContext& context);
Result<std::string> execute_comment(const ast::Statement& statement, StatementContext& context);
Result<std::string> execute_grant(const ast::Statement& statement, StatementContext& context);
Result<std::string> execute_grant_role(const ast::Statement& statement, StatementContext& context);
Result<std::string> execute_alter_owner(const ast::Statement& statement, StatementContext& context);
Result<std::string> execute_truncate(const ast::Statement& statement, StatementContext& context);

}  // namespace aerolith
