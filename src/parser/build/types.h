#pragma once

#include "parser/ast/type_name.h"
#include "parser/build/build_context.h"

namespace aerolith::build {

/// Sets the name of `type` to pg_catalog.`name`.
void set_system_type(BuildContext& b, ast::TypeName& type, std::string_view name);
/// Returns the type pg_catalog.`name`, without modifiers.
const ast::TypeName* system_type(BuildContext& b, std::string_view name);
/// Builds a type with its modifiers and array bounds.
const ast::TypeName* type_name(BuildContext& b, Cursor c);
/// Builds a type that is spelled with keywords, such as CHARACTER VARYING, into `type`.
/// `bit` and `character` have the length 1 by default, except as the type of a literal.
void builtin_type(BuildContext& b, Cursor c, ast::TypeName& type, bool is_of_literal = false);
/// Reads an INTERVAL type with its fields and precision into `type`.
void interval_type(BuildContext& b, Cursor& c, ast::TypeName& type);
/// Returns the type modifiers for fields such as DAY TO SECOND.
ast::ExprList interval_fields(BuildContext& b, Cursor c);

}  // namespace aerolith::build
