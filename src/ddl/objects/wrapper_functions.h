#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/foreign.h"

namespace aerolith {

/// Applies HANDLER and VALIDATOR clauses. Fails with 42809 unless the handler returns fdw_handler.
Status set_wrapper_functions(ForeignWrapperDescriptor& wrapper,
                             ast::List<ast::WrapperFunction> clauses, StatementContext& context);

/// Calls a wrapper's validator, unless it is kInvalidOid, for the options of an object of the system table `catalog`.
Status validate_foreign_options(Oid validator, const std::vector<std::string>& options, Oid catalog,
                                StatementContext& context);
/// Validates the options of a foreign table and of its columns.
Status validate_foreign_options(const RelationDescriptor& table, StatementContext& context);

}  // namespace aerolith
