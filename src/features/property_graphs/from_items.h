#pragma once

#include "functions/function.h"
#include "planner/from_item.h"

// The implementations of FromItem. Each print function reads the parts and values that its bind function records.
namespace aerolith {

/// Binds PROPERTY GRAPH (...): validates the definition. It has no columns, and cannot be executed (42809). It records a
/// part for each element table, whose values are its key, the columns and the referenced columns of its source and of its
/// destination, and the properties of its labels.
Result<LogicalPtr> bind_graph_definition(BindContext& context, const ast::TableRef& ref,
                                         Scope& scope);
void print_graph_definition(const ast::TableRef& ref, const TableRecord& table,
                            const FromItemPrinter& printer);

/// Binds GRAPH_TABLE. It records a part for the graph and one for each named element variable. The recorded values are
/// the WHERE clauses in the order of the text, followed by the columns.
Result<LogicalPtr> bind_graph_table(BindContext& context, const ast::TableRef& ref, Scope& scope);
void print_graph_table(const ast::TableRef& ref, const TableRecord& table,
                       const FromItemPrinter& printer);

/// Returns the item pagerank(graph, vertex label, edge label [, damping]) or weakly_connected_component(graph, vertex
/// label, edge label). Both return the properties of each vertex, followed by its result. The names are DuckPGQ's.
FromItem graph_algorithm_item(std::string_view name);

/// Returns the internal functions by which those items run Boost.Graph. Their first arguments are an array with an entry
/// for each vertex, and an array of edges as pairs of vertex numbers from 1. They return a row for each vertex, in order.
std::span<const SetFunctionSpec> graph_algorithm_functions();

}  // namespace aerolith
