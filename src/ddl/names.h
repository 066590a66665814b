#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/create_table.h"

namespace aerolith {

/// Clears the cursor position of an error that refers to text other than the current statement.
inline Error without_position(Error failure) {
    failure.diagnostic().position = -1;
    return failure;
}

/// Returns the schema in which to create a relation: the one in `name`, or else the first eligible schema of the search
/// path. Fails with 3F000 if there is none, and with 42501 without the CREATE privilege.
Result<Oid> creation_schema(const ast::RelationName& name, StatementContext& context);
/// Returns the schema in which to create a relation: the session's temporary schema for a temporary relation, and
/// otherwise the result of the overload without `persistence`.
Result<Oid> creation_schema(const ast::RelationName& name, ast::Persistence persistence,
                            StatementContext& context);
/// Look up an object by its name. Fail with 3F000, 3D000, 42704 and 42703, respectively, if it does not exist.
Result<const SchemaDescriptor*> get_schema(std::string_view name, CatalogView& context);
Result<const DatabaseDescriptor*> get_database(std::string_view name, CatalogView& context);
Result<const RoleDescriptor*> get_role(std::string_view name, CatalogView& context);
Result<const ColumnDescriptor*> get_column(const RelationDescriptor& table, std::string_view name);
/// Looks up a relation of any kind except an index. Returns nullptr only if it does not exist and `missing_ok` is true.
Result<RelationPtr> find_relation(const ast::RelationName& name, StatementContext& context,
                                  bool missing_ok = false);
/// Looks up a composite type, which shares its namespace with relations. Returns null if there is none.
TypePtr find_composite_type(const ast::RelationName& name, StatementContext& context);
/// Looks up an index. If it does not exist, fails with 42704, or returns an empty result if `missing_ok` is true.
Result<Catalog::IndexLocation> find_index(const ast::RelationName& name, StatementContext& context,
                                          bool missing_ok = false);
/// Looks up and locks a table. Fails with 42809 if the relation is not a table.
Result<RelationPtr> lock_table(const ast::RelationName& name, RelationLockMode mode,
                               StatementContext& context, bool missing_ok = false);
/// Looks up and locks a relation that can be indexed: a table or materialized view. Fails with 42809 for other
/// relations, and with 42501 unless the current role owns it.
Result<RelationPtr> lock_indexed(const ast::RelationName& name, RelationLockMode mode,
                                 StatementContext& context);
/// Like lock_table(), for a statement that has already read the descriptor of another relation, which it will modify.
/// Does not advance the catalog read timestamp. If that descriptor changed during the lock wait, storing it therefore
/// fails and the statement is retried.
Result<RelationPtr> lock_other_table(const ast::RelationName& name, RelationLockMode mode,
                                     StatementContext& context, bool may_be_foreign = false);
/// Like lock_table(), but also accepts a foreign table.
Result<RelationPtr> lock_table_or_foreign(const ast::RelationName& name, RelationLockMode mode,
                                          StatementContext& context);
/// Returns whether the relation is a temporary one of another session. Its rows may be on another node.
bool is_of_another_session(const RelationDescriptor& relation, CatalogView& context);
/// Fails with 55006 if the table has pending trigger events or is used by an active query of this session, such as one
/// that fired the running trigger, and with 0A000 if it belongs to another session. Call it before changing a table's
/// columns, indexes or contents. Corresponds to PostgreSQL's CheckAlterTableIsSafe.
Status require_unused(const RelationDescriptor& table, std::string_view command,
                      StatementContext& context);
/// Fails with 25001 inside a transaction block.
inline Status outside_block(std::string_view command, StatementContext& context) {
    if (!context.in_transaction_block()) return {};
    return error(SqlState::kActiveSqlTransaction, "{} cannot run inside a transaction block",
                 command);
}
/// Converts the object name of a statement such as DROP or COMMENT to a relation name.
ast::RelationName relation_name(const ast::ObjectName& name);
/// Generates a name of the form first_second_label, such as "t_a_key", of at most 63 bytes that differs from all
/// relations and indexes in `schema` and from `also_taken`. Corresponds to PostgreSQL's ChooseRelationName.
std::string choose_name(std::string_view first, std::string_view second, std::string_view label,
                        Oid schema, StatementContext& context,
                        const std::vector<std::string>& also_taken = {});
/// Reserves the name of a relation or index. Fails with 42P07 if the name is taken.
Status claim_relation_name(Oid schema, std::string_view name, Oid oid, StatementContext& context);
/// Moves a locked relation, its indexes and its sequences to the schema `target`. Fails with 42P07 if a name is taken.
Status move_relation(Oid relation, Oid target, StatementContext& context);
/// Returns the kind of relation that `type` denotes, or nullopt for other objects.
std::optional<RelationKind> relation_kind_of(ast::ObjectType type);
/// Looks up a relation. Fails with 42809 unless it is of this kind, and with 42501 unless the current role owns it.
Result<RelationPtr> find_owned_relation(const ast::RelationName& name, RelationKind kind,
                                        StatementContext& context);
std::string_view relation_kind_name(RelationKind kind);
/// Returns the SQL keywords for a relation kind, such as "MATERIALIZED VIEW".
std::string relation_kind_command(RelationKind kind);
/// Returns "name" or "schema.name", as written in the statement.
std::string display_name(const ast::RelationName& name);
/// Sends the NOTICE of DROP ... IF EXISTS, such as `index "i" does not exist, skipping`. `word` is the object kind.
void skip_notice(std::string_view word, std::string_view name, StatementContext& context);

/// Like lock_table(), but also accepts a view.
Result<RelationPtr> lock_table_or_view(const ast::RelationName& name, RelationLockMode mode,
                                       StatementContext& context);

}  // namespace aerolith
