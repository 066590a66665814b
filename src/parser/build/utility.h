#pragma once

#include "parser/ast/unsupported.h"
#include "parser/build/build_context.h"

namespace aerolith::build {

/// Builds an ast::UnsupportedStatement, named by `verb` and the leading keywords of `c`.
const ast::Statement* unsupported(BuildContext& b, std::string_view verb, Cursor c, int location);

}  // namespace aerolith::build
