#pragma once

#include "common/result.h"
#include "parser/ast/select.h"

/// GROUP BY, and the check that all above it is grouped or aggregated.
namespace aerolith {

class BindContext;
struct SelectLevel;

Status bind_groups(BindContext& context, const ast::SelectStatement& select, SelectLevel& level);
/// The position of an expression among the groups, where it is put if it is new.
Result<std::size_t> bind_group_expr(BindContext& context, const ast::Expr& syntax,
                                    SelectLevel& level);
Status plan_aggregates(BindContext& context, SelectLevel& level);

}  // namespace aerolith
