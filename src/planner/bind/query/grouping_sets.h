#pragma once

#include "parser/ast/select.h"
#include "planner/logical/expr.h"

// Binds GROUPING SETS, ROLLUP and CUBE. The input is materialized once and aggregated separately for each set.
namespace aerolith {

class BindContext;
struct SelectLevel;

/// A list of grouping sets, each a list of indexes into SelectLevel::groups.
using GroupingSets = std::vector<std::vector<std::size_t>>;

/// Expands one GROUP BY item into its grouping sets, adding its expressions to `level.groups`.
Result<GroupingSets> expand_group_item(BindContext& context, const ast::GroupItem& item,
                                       SelectLevel& level);
Status bind_grouping_sets(BindContext& context, const ast::SelectStatement& select,
                          SelectLevel& level);
/// Returns a UNION ALL of one aggregation per grouping set. Consumes `level.plan`.
LogicalPtr plan_grouping_sets(BindContext& context, SelectLevel& level);

}  // namespace aerolith
