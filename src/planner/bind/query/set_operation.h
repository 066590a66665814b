#pragma once

#include "parser/ast/select.h"
#include "planner/bind/query/select_output.h"

// Binds UNION, INTERSECT and EXCEPT.
namespace aerolith {

class BindContext;
class Scope;

Result<SelectOutput> bind_set_operation(BindContext& context, const ast::SelectStatement& select,
                                        const Scope* outer);
/// If column `position` of `side` is an untyped literal, coerces it to `type` in place. `construct` names the operation
/// in errors.
Status convert_unknown_column(BindContext& context, SelectOutput& side, std::size_t position,
                              Oid type, std::string_view construct);
/// Combines two bound branches with the set operation of `select`, coercing their columns to common types.
Result<SelectOutput> combine_set_operation(BindContext& context, const ast::SelectStatement& select,
                                           SelectOutput left, SelectOutput right);

}  // namespace aerolith
