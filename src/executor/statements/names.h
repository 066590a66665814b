#pragma once

#include "executor/statements/statement_context.h"
#include "parser/ast/create_table.h"

namespace aerolith {

/// For an error that has its place in another text than the statement's.
inline Error without_position(Error failure) {
    failure.diagnostic().position = -1;
    return failure;
}

/// Where a new relation goes: the named schema or the first of the search path.
Result<Oid> creation_schema(const ast::RelationName& name, StatementContext& context);
/// The same; temporary ones have a schema of their own.
Result<Oid> creation_schema(const ast::RelationName& name, ast::Persistence persistence,
                            StatementContext& context);
/// A relation by name; null only with missing_ok. Any kind but indexes.
Result<RelationPtr> find_relation(const ast::RelationName& name, StatementContext& context,
                                  bool missing_ok = false);
Result<Catalog::IndexPlace> find_index(const ast::RelationName& name, StatementContext& context,
                                       bool missing_ok = false);
/// A relation that must be a table, locked; error 42809 otherwise.
Result<RelationPtr> lock_table(const ast::RelationName& name, RelationLockMode mode,
                               StatementContext& context, bool missing_ok = false);
/// What an index can be made on: a table or a materialized view.
Result<RelationPtr> lock_indexed(const ast::RelationName& name, RelationLockMode mode,
                                 StatementContext& context);
/// Of a statement that changes another relation as it read that before: when somebody has changed
/// it meanwhile, putting it fails, and the statement is run again.
Result<RelationPtr> lock_other_table(const ast::RelationName& name, RelationLockMode mode,
                                     StatementContext& context);
/// Before a command gives a table another shape, index or content: error 55006 while one of its
/// triggers runs (PostgreSQL's CheckTableNotInUse).
Status require_unused(const RelationDescriptor& table, std::string_view command,
                      StatementContext& context);
/// [schema.]name of DROP and its kin as a relation name.
ast::RelationName relation_name(const ast::ObjectName& name);
/// "t_a_key" made unlike the relations and constraints that exist, at most 63 bytes (PostgreSQL's
/// ChooseRelationName).
std::string choose_name(std::string_view first, std::string_view second, std::string_view label,
                        Oid schema, StatementContext& context,
                        const std::vector<std::string>& also_taken = {});
/// Claims the name of a relation or index: 42P07 "relation ... already exists".
Status claim_relation_name(Oid schema, std::string_view name, Oid oid, StatementContext& context);
std::string_view relation_kind_name(RelationKind kind);
/// "MATERIALIZED VIEW", as in a command.
std::string relation_kind_command(RelationKind kind);
/// "schema.name" as it was written.
std::string display_name(const ast::RelationName& name);
/// NOTICE of DROP ... IF EXISTS: `index "i" does not exist, skipping`.
void skip_notice(std::string_view word, std::string_view name, StatementContext& context);

/// As lock_table(), but that it may be a view.
Result<RelationPtr> lock_table_or_view(const ast::RelationName& name, RelationLockMode mode,
                                       StatementContext& context);

}  // namespace aerolith
