#pragma once

#include "parser/ast/option.h"
#include "parser/build/build_context.h"

namespace aerolith::build {

/// Builds the parenthesized options of a utility statement, such as EXPLAIN.
ast::List<ast::Option> option_list(BuildContext& b, Cursor c);
/// Builds parenthesized storage parameters, whose values must follow an equals sign.
ast::List<ast::Option> storage_options(BuildContext& b, Cursor c);
/// Reads an optional WITH clause of storage parameters.
ast::List<ast::Option> with_options(BuildContext& b, Cursor& c);
/// Reads an optional OPTIONS clause of a foreign object; see ast/foreign.h. ADD, SET and DROP are syntax errors unless
/// `alters` is true.
ast::List<ast::Option> foreign_options(BuildContext& b, Cursor& c, bool alters = false);
/// Sets the value of `option` from a signedNumber rule.
void number_option(BuildContext& b, Cursor c, ast::Option& option);
/// Returns an option without a value.
ast::Option word_option(std::string_view name, int location);
/// Returns an option with a string value.
ast::Option string_option(std::string_view name, std::string_view text, int location);
/// Returns an option with an integer value.
ast::Option integer_option(std::string_view name, std::int64_t value, int location);
/// Returns an option with a Boolean value.
ast::Option boolean_option(std::string_view name, bool value, int location);

}  // namespace aerolith::build
