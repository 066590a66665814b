#pragma once

#include "ddl/tables/table_builder.h"
#include "parser/ast/alter_table.h"
#include "parser/ast/user_type.h"

namespace aerolith {

/// Gives a new table the columns of the composite type of CREATE TABLE ... OF.
Status make_typed_table(RelationDescriptor& table, TableBuilder& builder,
                        const ast::CreateTableStatement& statement, StatementContext& context);

/// Returns the OID of the type of ALTER TABLE ... OF. Fails with 42804 unless the table has exactly its attributes.
Result<Oid> matching_table_type(const RelationDescriptor& table, const ast::TypeName& name,
                                StatementContext& context);

/// Fails with 42809 if `table` is typed and the command would make it differ from its type.
Status check_keeps_table_type(const RelationDescriptor& table,
                              const ast::AlterTableCommand& command);

/// Applies a change of a composite type's attributes to the tables of that type. Fails with 2BP01 if there is such a
/// table and the action lacks CASCADE.
Status alter_typed_tables(const TypeDescriptor& type, const ast::AlterTypeAction& action,
                          StatementContext& context);

/// Validates the column list of a typed table or a partition, which can only add defaults and constraints.
Status check_column_options(const ast::CreateTableStatement& statement);

}  // namespace aerolith
