#pragma once

#include "parser/ast/option.h"
#include "parser/ast/role.h"
#include "parser/build/build_context.h"

namespace aerolith::build {

/// Reads any sequenceOption rules.
ast::List<ast::Option> sequence_options(BuildContext& b, Cursor& c);
/// Builds one option of a sequence or identity column.
ast::Option sequence_option(BuildContext& b, Cursor c);
/// Builds one option of CREATE DATABASE or ALTER DATABASE.
ast::Option database_option(BuildContext& b, Cursor c);
/// Reads any options of CREATE ROLE or ALTER ROLE.
ast::List<ast::RoleOption> role_options(BuildContext& b, Cursor& c);

}  // namespace aerolith::build
