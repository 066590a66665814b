#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/alter_table.h"

namespace aerolith {

// These functions implement ALTER COLUMN ... ADD GENERATED AS IDENTITY, SET GENERATED (with sequence options) and DROP
// IDENTITY. Each modifies `column` of `table`. The caller stores the descriptor.
Status add_identity(const ast::AlterTableCommand& command, RelationDescriptor& table,
                    ColumnDescriptor& column, StatementContext& context);
Status set_identity(const ast::AlterTableCommand& command, const RelationDescriptor& table,
                    ColumnDescriptor& column, StatementContext& context);
/// Removes the column's identity property and drops its sequence. The column stays NOT NULL.
Status drop_identity(const ast::AlterTableCommand& command, RelationDescriptor& table,
                     ColumnDescriptor& column, StatementContext& context);

/// Fails with 22023 unless the column's type is smallint, integer or bigint.
Status check_identity_type(const ColumnDescriptor& column);
/// Returns the sequence of an identity column. Fails with 55000 if the column owns none.
Result<RelationPtr> identity_sequence(const RelationDescriptor& table,
                                      const ColumnDescriptor& column, StatementContext& context);
/// Changes the type of an identity column's sequence to match the column's new type.
Status retype_identity(const ast::TypeName& type, const RelationDescriptor& table,
                       const ColumnDescriptor& column, StatementContext& context);

}  // namespace aerolith
