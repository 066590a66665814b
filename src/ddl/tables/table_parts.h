#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/alter_object.h"
#include "parser/ast/comment.h"
#include "parser/ast/drop.h"

// DROP, RENAME and COMMENT for triggers, policies and rules, whose names are scoped to their table.
namespace aerolith {

/// Returns true for triggers, policies and rules.
bool is_table_scoped_object(ast::ObjectType type);
Result<std::string> drop_table_part(const ast::DropStatement& statement, StatementContext& context);
Status rename_table_part(const ast::RenameStatement& statement, StatementContext& context);
Status comment_on_table_part(const ast::CommentStatement& statement, std::string text,
                             StatementContext& context);

}  // namespace aerolith
