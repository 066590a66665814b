#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/publication.h"

namespace aerolith {

/// Adds tables and schemas to a publication, removes them, or replaces all of its members with them. A table without
/// ONLY stands for its inheritance children too. The current role must own the added tables, and be a superuser to add
/// schemas. REQUIRES: `action` is not kOptions.
Status change_publication_members(const PublicationDescriptor& publication,
                                  ast::AlterPublicationStatement::Action action,
                                  const ast::PublicationObjects& objects,
                                  StatementContext& context);

/// Returns the stored form of a row filter. Fails with 0A000, naming the kind of `object`, unless the filter uses only
/// columns and immutable built-in functions.
Result<StoredTree> define_row_filter(const ast::Expr& syntax, const RelationDescriptor& table,
                                     StatementContext& context,
                                     std::string_view object = "publication");

}  // namespace aerolith
