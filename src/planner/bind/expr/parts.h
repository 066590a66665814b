#pragma once

#include "parser/ast/expressions.h"
#include "planner/bind/expr_place.h"
#include "planner/logical/expr.h"

/// Fields and elements of values: read, and assigned to.
namespace aerolith {

class BindContext;
class Scope;

/// Whose part is assigned to, for messages.
struct PartTarget {
    std::string_view column;
    int location = -1;
    const ast::IndirectionStep* last = nullptr;
};

/// value.field[1]
Result<ExprPtr> bind_indirection(BindContext& context, const ast::Expr& operand,
                                 ast::List<ast::IndirectionStep> steps, const Scope& scope,
                                 ExprPlace place, int location);
Result<Type> type_of_part(BindContext& context, Type type, ast::List<ast::IndirectionStep> steps,
                          PartTarget target);
/// What is assigned to a part, as the part's type.
Result<ExprPtr> convert_part(BindContext& context, ExprPtr value, Type type,
                             const PartTarget& target);
/// What `whole`, of this type, is when a part of it becomes `value`.
Result<ExprPtr> assign_part(BindContext& context, ExprPtr whole, Type type,
                            ast::List<ast::IndirectionStep> steps, ExprPtr value,
                            const PartTarget& target, const Scope& scope);
/// aerolith_assign_part(variable[1].field, value): what the variable then is. For functions'
/// assignments.
Result<ExprPtr> bind_part_assignment(BindContext& context, const ast::FunctionCall& call,
                                     const Scope& scope, ExprPlace place);

}  // namespace aerolith
