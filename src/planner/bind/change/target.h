#pragma once

#include "parser/ast/dml.h"
#include "planner/bind/bound_statement.h"

/// The table that INSERT, UPDATE, DELETE and MERGE change, and what it adds to the statement.
namespace aerolith {

class BindContext;
class Scope;
struct ScopeTable;

/// `event`: one of TriggerDescriptor's.
Result<RelationPtr> find_target(BindContext& context, const ast::RelationName& name,
                                std::uint8_t event = 0);
/// Its columns under new ids.
std::vector<ScanColumn> row_columns(BindContext& context, const RelationDescriptor& table);
Status bind_returning(BindContext& context, ast::List<ast::Target> targets, LogicalModify& modify,
                      Scope& scope, BoundStatement& bound);
/// The columns that it writes need their privileges.
void note_written(BindContext& context, const LogicalModify& change);
/// Of a change whose clauses are bound: what its table adds to them. `target`: null of INSERT.
Status complete_change(BindContext& context, LogicalModify& change, const ScopeTable* target,
                       const ast::OnConflict* conflict, bool reads_target);

}  // namespace aerolith
