#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/rule.h"

namespace aerolith {

/// Executes CREATE RULE "_RETURN" AS ON SELECT, with which old versions of pg_dump turn an empty table into a view that is
/// part of a dependency cycle. Fails with 55000 if the table has rows or features that a view cannot have.
Status convert_to_view(const ast::CreateRuleStatement& statement, StatementContext& context);

/// Fails if `name` is "_RETURN", which is reserved for the ON SELECT rule of a view.
Status check_rule_name(const RelationDescriptor& table, std::string_view name);

}  // namespace aerolith
