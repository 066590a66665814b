#pragma once

#include "parser/ast/select.h"
#include "planner/bind/query/select_output.h"

/// UNION, INTERSECT and EXCEPT.
namespace aerolith {

class BindContext;
class Scope;

Result<SelectOutput> bind_set_operation(BindContext& context, const ast::SelectStatement& select,
                                        const Scope* outer);
/// A literal in the select list of one side takes the type of the other where it stands.
Status convert_unknown_column(BindContext& context, SelectOutput& side, std::size_t position,
                              Oid type, std::string_view construct);
Result<SelectOutput> combine_set_operation(BindContext& context, const ast::SelectStatement& select,
                                           SelectOutput left, SelectOutput right);

}  // namespace aerolith
