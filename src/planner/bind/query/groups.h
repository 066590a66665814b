#pragma once

#include "common/result.h"
#include "parser/ast/select.h"

// Binds GROUP BY and checks that the expressions above it use only grouped columns and aggregates.
namespace aerolith {

class BindContext;
struct SelectLevel;

Status bind_groups(BindContext& context, const ast::SelectStatement& select, SelectLevel& level);
/// Binds a grouping expression and returns its index in `level.groups`, appending it if it is new.
Result<std::size_t> bind_group_expr(BindContext& context, const ast::Expr& syntax,
                                    SelectLevel& level);
Status plan_aggregates(BindContext& context, SelectLevel& level);

}  // namespace aerolith
