#pragma once

#include "parser/ast/dml.h"
#include "planner/logical/operators.h"

// Selects the arbiter indexes of ON CONFLICT: the unique indexes in which conflicts are detected.
namespace aerolith {

class BindContext;

/// Returns the constraint that ON CONFLICT ON CONSTRAINT names, or null.
const ConstraintDescriptor* find_arbiter_constraint(BindContext& context,
                                                    const ast::OnConflict& syntax,
                                                    const RelationDescriptor& table);

/// Fills `insert.conflict.arbiters` from the conflict target. Fails with 42P10 if no unique index matches it.
Status bind_arbiters(BindContext& context, const ast::OnConflict& syntax, LogicalInsert& insert);

/// Sets `insert.conflict.target` from the columns of the statement's present target, unless it is set already.
Status bind_conflict_target(BindContext& context, const ast::OnConflict& syntax,
                            LogicalInsert& insert);

}  // namespace aerolith
