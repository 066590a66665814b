#pragma once

#include "ddl/objects/objects.h"
#include "parser/ast/text_search.h"

// Helpers for CREATE and ALTER TEXT SEARCH DICTIONARY and TEXT SEARCH CONFIGURATION.
namespace aerolith {

/// Adds `options` to a dictionary's definition and rereads its files. If `replaces` is true, each option overrides its
/// old value, and an option without a value is removed. Fails if the dictionary cannot be built.
Status set_dictionary_options(fts::DictionarySource& source, std::span<const ast::Option> options,
                              bool replaces, StatementContext& context);
/// Resolves the value of the TEMPLATE option. Fails with 42704 for an unknown template.
Result<Oid> dictionary_template(const ast::Option& option, StatementContext& context);

/// Execute CREATE TEXT SEARCH PARSER and CREATE TEXT SEARCH TEMPLATE. Fail with 42501 unless a superuser runs them.
Status create_text_parser(const ast::TextSearchStatement& statement, StatementContext& context);
Status create_text_template(const ast::TextSearchStatement& statement, StatementContext& context);

}  // namespace aerolith
