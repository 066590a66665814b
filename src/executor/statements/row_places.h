#pragma once

#include "executor/statements/statement_context.h"
#include "parser/ast/option.h"

namespace aerolith {

struct Shard;

/// On how many nodes a new table's rows are to be, and on which, as `replicas` and `placement` of
/// WITH (...) say it, or else aerolith.default_replicas and aerolith.default_placement. 55000:
/// there are too few such nodes.
Status choose_places(ast::List<ast::Option> options, RelationDescriptor& table,
                     StatementContext& context);
/// 55000: too few nodes have the labels of its placement.
Status check_nodes(const RelationDescriptor& table, StatementContext& context);
/// Has the leader place the rows of the table and its indexes, at once and for good, whatever
/// becomes of the transaction. Nothing for tables that all nodes have, unless `changed`, and on a
/// node on its own.
Status place_rows_of(const RelationDescriptor& table, StatementContext& context,
                     bool changed = false);
/// Another node is to have the shard's rows instead. 55000: all nodes have them.
Status move_rows(const Shard& shard, std::uint64_t from, std::uint64_t to,
                 StatementContext& context);

}  // namespace aerolith
