#pragma once

#include "executor/operator.h"
#include "planner/nodes/graph_search.h"

namespace aerolith {

/// Creates the operator that finds the paths of a quantified pattern in GRAPH_TABLE.
OperatorPtr make_graph_search(const PhysicalGraphSearch& node, ExecContext& context);

}  // namespace aerolith
