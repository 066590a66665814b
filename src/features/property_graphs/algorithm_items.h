#pragma once

#include "planner/from_item.h"

namespace aerolith {

/// Returns the item pagerank(graph, vertex label, edge label [, damping]) or weakly_connected_component(graph, vertex
/// label, edge label). Both return the properties of each vertex, followed by its result. The names are DuckPGQ's.
FromItem graph_algorithm_item(std::string_view name);

}  // namespace aerolith
