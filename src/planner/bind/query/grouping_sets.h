#pragma once

#include "parser/ast/select.h"
#include "planner/logical/expr.h"

/// GROUPING SETS, ROLLUP and CUBE: the input is kept once, and every set groups it on its own.
namespace aerolith {

class BindContext;
struct SelectLevel;

using GroupingSets = std::vector<std::vector<std::size_t>>;

Result<GroupingSets> expand_group_item(BindContext& context, const ast::GroupItem& item,
                                       SelectLevel& level);
Status bind_grouping_sets(BindContext& context, const ast::SelectStatement& select,
                          SelectLevel& level);
LogicalPtr plan_grouping_sets(BindContext& context, SelectLevel& level);

}  // namespace aerolith
