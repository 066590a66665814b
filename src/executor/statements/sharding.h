#pragma once

#include "executor/statements/statement_context.h"
#include "parser/ast/option.h"

namespace aerolith {

/// What sharding, shards and colocated_with of WITH (...) say of a new table, with
/// aerolith.default_sharding for what they leave open.
Result<Sharding> table_sharding(ast::List<ast::Option> options, bool temporary,
                                StatementContext& context);
/// Once the key of a new table is known: takes over what the table it is colocated with has. 42P17
/// when the two do not fit.
Status adopt_colocation(RelationDescriptor& table, StatementContext& context);
/// Gives a new table its shards, at once and for good, whatever becomes of the transaction; nothing
/// on a node on its own. `catalog`: has the table that it is colocated with.
Status place_new_table(const RelationDescriptor& table, const Catalog& catalog,
                       StatementContext& context);
/// The table's rows get new storage: it is cut as the old one was, with the same groups.
Status place_renewed_table(const RelationDescriptor& table, IndexId before,
                           StatementContext& context);
/// The tables that share groups with it, itself first.
std::vector<RelationPtr> colocated_tables(const RelationPtr& table, const Catalog& catalog);

}  // namespace aerolith
