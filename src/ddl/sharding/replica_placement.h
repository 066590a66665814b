#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/option.h"

namespace aerolith {

struct Shard;

/// Sets a new table's replication factor and placement labels from the options `replicas` and `placement`, which
/// default to aerolith.default_replicas and aerolith.default_placement. Fails with 55000 if too few nodes have the
/// labels.
Status choose_replica_placement(ast::List<ast::Option> options, RelationDescriptor& table,
                                StatementContext& context);
/// Fails with 55000 if too few nodes have the labels that the table's placement requires.
Status check_nodes(const RelationDescriptor& table, StatementContext& context);
/// Asks the leader to assign replicas for the table and its indexes. Takes effect immediately and is not undone by a
/// rollback. Does nothing for a temporary table. Activates commit groups if necessary.
/// In single-node mode, it only records the options.
/// With commit groups, it also moves the indexes of any table to the group of its first shard, and existing
/// rows move only once the transaction has committed. `changed` means that the options were altered.
Status place_table_replicas(const RelationDescriptor& table, StatementContext& context,
                            bool changed = false);
/// Like place_table_replicas(), for a restored or copied table. It is independent of any transaction.
Status place_copied_table(const RelationDescriptor& table, StatementContext& context);
/// Moves the replica of `shard` from node `from` to node `to`. Fails with 55000 if the shard is replicated to every
/// node or `from` has no replica of it.
Status move_rows(const Shard& shard, std::uint64_t from, std::uint64_t to,
                 StatementContext& context);

}  // namespace aerolith
