#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/create_table.h"
#include "parser/ast/foreign.h"

namespace aerolith {

/// Completes `table` for CREATE FOREIGN TABLE. Its columns and constraints must already be built, as
/// for any table. Fails with 0A000 for constraints other than CHECK.
Status make_foreign_table(RelationDescriptor& table, const ast::CreateTableStatement& statement,
                          StatementContext& context);

/// Applies an OPTIONS clause to a list of "name=value". Fails with 42710 if an added option exists, and with 42704 if a
/// changed or dropped one does not.
Status change_foreign_options(std::vector<std::string>& stored, ast::List<ast::Option> options);

/// Returns the OID of a server or wrapper. Fails with 42501 unless the current role may use it.
Result<Oid> usable_foreign_object(ast::ObjectType type, std::string_view name,
                                  StatementContext& context);

/// Fails with 42809 if `parent` has a key that its foreign partition cannot enforce. `before` is the stored definition
/// of the partition, or null for a new table.
Status check_foreign_partition(const RelationDescriptor& partition,
                               const RelationDescriptor& parent, const RelationDescriptor* before);

/// Applies HANDLER and VALIDATOR clauses. Fails with 42809 unless the handler returns fdw_handler.
Status set_wrapper_functions(ForeignWrapperDescriptor& wrapper,
                             ast::List<ast::WrapperFunction> clauses, StatementContext& context);

/// Calls a wrapper's validator, unless it is kInvalidOid, for the options of an object of the system table `catalog`.
Status validate_foreign_options(Oid validator, const std::vector<std::string>& options, Oid catalog,
                                StatementContext& context);
/// Validates the options of a foreign table and of its columns.
Status validate_foreign_options(const RelationDescriptor& table, StatementContext& context);

}  // namespace aerolith
