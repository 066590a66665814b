#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/constraint.h"

// NOT NULL constraints of tables, as in PostgreSQL 18. A column has at most one, and a child inherits it by column and
// not by name. The functions that add one may leave it unnamed: call complete_not_null() before storing the table.
namespace aerolith {

/// Adds the constraint of `syntax` to the column, or merges it with the column's existing one. Fails with 42601 in a new
/// table, and with 55000 otherwise, if the two differ in their names, NO INHERIT or NOT VALID.
Status add_not_null(RelationDescriptor& table, std::int16_t column, const ast::Constraint& syntax,
                    StatementContext& context);
/// Makes sure that a column of a primary key, or a serial or identity column, has a valid and inheritable constraint.
Status require_not_null(RelationDescriptor& table, std::int16_t column, StatementContext& context);
/// Fails with 55000 if this NOT NULL constraint of `table` is NOT VALID or NO INHERIT.
Status check_fits_primary_key(const ConstraintDescriptor& own, const RelationDescriptor& table);
/// Implements SET NOT NULL, which also validates an existing constraint. A new one is NO INHERIT if `only` is true.
Status set_not_null(RelationDescriptor& table, std::int16_t column, bool only,
                    StatementContext& context);
/// Implements ALTER CONSTRAINT ... [NO] INHERIT for a constraint of `table`. The caller updates the children.
Status set_not_null_inheritance(const RelationDescriptor& table, ConstraintDescriptor& constraint,
                                bool no_inherit, const Catalog& catalog);
/// Gives `table` the counterpart of a constraint of its parent, and makes that valid if the parent's is.
Status inherit_not_null(RelationDescriptor& table, const ConstraintDescriptor& inherited,
                        const RelationDescriptor& parent, StatementContext& context);
/// Checks that an existing table already has the counterpart of a constraint of its future parent.
Status check_has_not_null(const RelationDescriptor& child, const ConstraintDescriptor& inherited,
                          const RelationDescriptor& parent);

/// Names the unnamed constraints, and derives ColumnDescriptor::not_null. Fails if a primary key, a replica identity or
/// an identity column has lost its constraint.
Status complete_not_null(RelationDescriptor& table, StatementContext& context);

}  // namespace aerolith
