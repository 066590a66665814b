#pragma once

#include "parser/ast/setting.h"
#include "parser/build/build_context.h"

namespace aerolith::build {

/// Builds the name and values that follow SET into `set`.
void setting_clause(BuildContext& b, Cursor c, ast::SetStatement& set);
/// Reads the possibly dotted name of a setting.
std::string_view setting_name(BuildContext& b, Cursor& c);
/// Builds RESET, as a statement or as a clause of ALTER.
const ast::SetStatement* reset(BuildContext& b, Cursor c);

}  // namespace aerolith::build
