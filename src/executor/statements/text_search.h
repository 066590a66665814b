#pragma once

#include "executor/statements/objects.h"
#include "parser/ast/text_search.h"

/// CREATE and ALTER TEXT SEARCH DICTIONARY and CONFIGURATION.
namespace aerolith {

// text_search.cpp
/// As find_object(); 0A000 for one that is built in.
Result<std::optional<SchemaObject>> find_own_text_search(ast::ObjectType type,
                                                         const ast::ObjectName& name,
                                                         StatementContext& context);

// dictionary_source.cpp
/// With other values for these options, and without those that have none; its files are read anew.
/// Fails as making the dictionary does.
Status set_dictionary_options(fts::DictionarySource& source, std::span<const ast::Option> options,
                              bool replaces, StatementContext& context);
/// Of the option TEMPLATE.
Result<Oid> dictionary_template(const ast::Option& option, StatementContext& context);

}  // namespace aerolith
