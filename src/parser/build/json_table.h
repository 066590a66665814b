#pragma once

#include "parser/ast/json.h"
#include "parser/build/build_context.h"

namespace aerolith::build {

/// Returns a string constant. `text` must live as long as the arena.
const ast::Expr* text_constant(BuildContext& b, std::string_view text, int location);
/// Returns a reference to the column `table`.`name`.
const ast::Expr* column(BuildContext& b, std::string_view table, std::string_view name,
                        int location);
/// Returns true if the FROM item at `table` is a JSON_TABLE.
bool is_json_table(Cursor table);
/// Reads a FROM item for which is_json_table() is true.
ast::JsonTable* json_table(BuildContext& b, Cursor& from);

}  // namespace aerolith::build
