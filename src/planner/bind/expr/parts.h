#pragma once

#include "parser/ast/expressions.h"
#include "planner/bind/expr_place.h"
#include "planner/logical/expr.h"

// Binds reads of and assignments to parts of a value: subfields, array elements and slices.
namespace aerolith {

class BindContext;
class Scope;

/// Describes the target of an assignment to a subfield or array element, for error messages.
struct PartTarget {
    std::string_view column;
    int location = -1;
    const ast::IndirectionStep* last = nullptr;
};

/// Binds `operand` followed by field selections and subscripts, such as value.field[1].
Result<ExprPtr> bind_indirection(BindContext& context, const ast::Expr& operand,
                                 ast::List<ast::IndirectionStep> steps, const Scope& scope,
                                 ExprPlace place, int location);
/// Returns the type of the subfield, element or slice that `steps` select in a value of `type`.
Result<Type> type_of_part(BindContext& context, Type type, ast::List<ast::IndirectionStep> steps,
                          PartTarget target);
/// Coerces an assigned `value` to `type`, the type of the target subfield or element. Fails with 42804 if there is no
/// assignment cast.
Result<ExprPtr> convert_part(BindContext& context, ExprPtr value, Type type,
                             const PartTarget& target);
/// Returns an expression for `whole`, of type `type`, with the part selected by `steps` replaced by `value`.
Result<ExprPtr> assign_part(BindContext& context, ExprPtr whole, Type type,
                            ast::List<ast::IndirectionStep> steps, ExprPtr value,
                            const PartTarget& target, const Scope& scope);
/// Binds the pseudo-function aerolith_assign_part(variable[1].field, value), which yields the variable's new value.
/// PL/pgSQL uses it to assign to part of a variable.
Result<ExprPtr> bind_part_assignment(BindContext& context, const ast::FunctionCall& call,
                                     const Scope& scope, ExprPlace place);

}  // namespace aerolith
