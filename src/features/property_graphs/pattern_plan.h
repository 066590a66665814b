#pragma once

#include "features/property_graphs/graph_pattern.h"

namespace aerolith {

/// A bound conjunct of a WHERE clause in GRAPH_TABLE.
struct PatternCondition {
    ExprPtr expr;
    std::size_t group = 0;
    bool follows_selection = false;  // it applies to the paths that ANY SHORTEST has chosen
};

/// Returns a plan with a row for each match. Its columns include the properties of the variables of group 0, and the
/// repetitions and lists of the other groups. Edges become joins, and each quantified pattern a LogicalGraphSearch.
Result<LogicalPtr> plan_pattern(BindContext& context, const GraphSchema& graph,
                                const GraphPattern& pattern,
                                std::vector<PatternCondition> conditions);

}  // namespace aerolith
