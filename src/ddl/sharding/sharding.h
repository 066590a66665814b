#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/option.h"

namespace aerolith {

/// Returns a new table's sharding from the options `sharding`, `shards`, `hash_columns` and `colocated_with`. The method
/// defaults to aerolith.default_sharding.
Result<Sharding> table_sharding(ast::List<ast::Option> options, bool temporary,
                                StatementContext& context);
/// Checks the primary key, if there is one, against the option `hash_columns`. Fails with 42P16 if the key has too few
/// columns, and with 0A000 if its prefix cannot be hashed.
Status check_hash_columns(const RelationDescriptor& table);
/// Makes a new table default to the `shards` and `hash_columns` of the table it is colocated with. Call it once the
/// primary key is known. Fails with 42P17 if the two tables cannot be sharded identically.
Status adopt_colocation(RelationDescriptor& table, StatementContext& context);
/// Creates the shards of a new table. Takes effect immediately and is not undone by a rollback. Does nothing in
/// single-node mode. `catalog` must contain the table that `table` is colocated with, if any.
Status create_table_shards(const RelationDescriptor& table, const Catalog& catalog,
                           StatementContext& context);
/// Like create_table_shards(), for a restored or copied table. It is independent of any transaction.
Status create_copied_table_shards(const RelationDescriptor& table, const Catalog& catalog,
                                  StatementContext& context);
/// Creates the shards of a rewritten table, with the same boundaries and Raft groups as those of its old storage ID
/// `before`.
Status shard_rewritten_table(const RelationDescriptor& table, IndexId before,
                             StatementContext& context);
/// Returns an OID that is the same for all tables that are colocated with each other.
Oid colocation_root(const RelationDescriptor& table, const Catalog& catalog);
/// Returns `table` followed by all tables colocated with it, which share its Raft groups.
std::vector<RelationPtr> colocated_tables(const RelationPtr& table, const Catalog& catalog);

}  // namespace aerolith
