// The queries of SQL/PGQ: GRAPH_TABLE, the stored form of a property graph, and graph algorithms. The statements are in
// ddl/tables/property_graph.cpp, and the search for paths is in executor/graphs.
#include "session/feature.h"

#include "features/property_graphs/from_items.h"

namespace aerolith {

Feature property_graphs_feature() {
    using enum ast::TableRefKind;
    return {.set_functions = {graph_algorithm_functions()},
            .from_items = {
                {"property_graph", kPropertyGraph, bind_graph_definition, print_graph_definition},
                {"graph_table", kGraphTable, bind_graph_table, print_graph_table},
                graph_algorithm_item("pagerank"),
                graph_algorithm_item("weakly_connected_component")}};
}

}  // namespace aerolith
