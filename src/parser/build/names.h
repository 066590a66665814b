#pragma once

#include "parser/ast/object.h"
#include "parser/build/build_context.h"

namespace aerolith::build {

/// Returns the name that a token denotes: unquoted or case-folded, and truncated to 63 bytes.
std::string_view identifier(BuildContext& b, std::uint32_t token);
/// Returns the value of a string literal, with its quotes and escapes resolved.
std::string_view string_value(BuildContext& b, std::uint32_t token);
/// Reads the next child as an identifier.
std::string_view ident(BuildContext& b, Cursor& c);
/// Reads the next child, a string literal, and returns its value.
std::string_view string_next(BuildContext& b, Cursor& c);
/// Reads the next child as a string literal if it is one, and otherwise as an identifier.
std::string_view string_or_ident(BuildContext& b, Cursor& c);
/// Reads the next child, an INTEGER token, and returns its value.
std::int64_t integer_next(BuildContext& b, Cursor& c);
/// Reads the next child as an identifier, and keeps its location.
ast::Identifier identifier_at(BuildContext& b, Cursor& c);
/// Reads any `.name` components, and appends them to `parts`.
void dotted_tail(BuildContext& b, Cursor& c, std::vector<std::string_view>& parts);
/// Builds a possibly qualified name.
ast::ObjectName object_name(BuildContext& b, Cursor c);
/// Builds a relation name. Fails with 42601 if it has more than three components.
ast::RelationName relation_name(const ast::ObjectName& name);
ast::RelationName relation_name(BuildContext& b, Cursor c);
/// Builds the relation names of a nameList rule.
ast::List<ast::RelationName> relation_names(BuildContext& b, Cursor c);
/// Builds a list of unqualified names.
ast::List<ast::Identifier> identifiers(BuildContext& b, Cursor c);
/// Builds a possibly qualified operator symbol. `!=` becomes `<>`.
ast::ObjectName operator_name(BuildContext& b, Cursor c);
/// Reads an operator symbol or OPERATOR(schema.symbol).
ast::ObjectName operator_or_qualified(BuildContext& b, Cursor& c);
/// Returns pg_catalog.`name`.
ast::ObjectName system_name(BuildContext& b, std::string_view name);
/// Returns an unqualified name.
ast::ObjectName plain_name(BuildContext& b, std::string_view name, int location);
/// Returns an INTEGER or NUMERIC token in plain decimal notation.
std::string number_text(BuildContext& b, std::uint32_t token);
/// Returns the value of an INTEGER token.
std::int64_t integer_value(BuildContext& b, std::uint32_t token);
/// Returns the value of an integer with an optional sign.
std::int64_t signed_integer(BuildContext& b, Cursor c);
/// Builds a role name, PUBLIC or a keyword such as CURRENT_USER. Fails with 42939 for "none".
ast::RoleSpec role_spec(BuildContext& b, Cursor c);
/// Builds a list of roles.
ast::List<ast::RoleSpec> role_list(BuildContext& b, Cursor c);
/// Reads an optional CASCADE or RESTRICT. The default is RESTRICT.
ast::DropBehavior drop_behavior(Cursor& c);
/// Skips the next child if it is the given rule, such as IF EXISTS. Returns true if it was skipped.
bool flag(Cursor& c, std::uint32_t rule);

}  // namespace aerolith::build
