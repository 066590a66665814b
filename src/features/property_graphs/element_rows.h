#pragma once

#include <map>

#include "features/property_graphs/graph_schema.h"

// The relations of vertices and edges. A variable that can match several element tables reads their UNION ALL, so that a
// plan grows with the sum of the tables, and not with their combinations. The functions that take a BindContext must be
// called inside the tree of the graph (InsideTree).
namespace aerolith {

/// The columns that identify a vertex or an edge.
struct ElementIdentity {
    ElementTables tables;  // those that the element can belong to
    OutputColumn table;    // the position of its table, as an integer; unused if there is only one
    std::map<KeySlot, OutputColumn> key;

    /// Returns new columns for the elements of `tables`.
    static ElementIdentity create(BindContext& context, const GraphSchema& graph,
                                  const ElementTables& tables);
    std::vector<OutputColumn> columns() const;
    /// Returns this identity as values for the columns() of `wider`. REQUIRES: `wider` has all of `tables`.
    std::vector<ExprPtr> values_for(const ElementIdentity& wider) const;
    ExprPtr table_value() const;
};

/// Returns the conditions under which two identities denote the same element.
Result<std::vector<ExprPtr>> same_element(BindContext& context, const GraphSchema& graph,
                                          const ElementIdentity& one, const ElementIdentity& other);

/// One way in which an edge pattern matches the rows of an edge table.
struct EdgeUse {
    std::size_t table = 0;
    bool is_reversed = false;  // the source is on the right of the pattern
    bool skips_loops = false;  // the other direction already has them
};

struct ElementRows {
    LogicalPtr plan;
    ElementIdentity identity;
    ElementIdentity left, right;  // of an edge: its vertices, which need not exist
};

/// Returns the vertices of `tables`. The plan computes `properties` by their names, as NULL if a table lacks one.
Result<ElementRows> vertex_rows(BindContext& context, const GraphSchema& graph,
                                const ElementTables& tables,
                                std::span<const OutputColumn> properties);
/// Like vertex_rows(), for edges. Their identity is set only if `needs_identity` is true. Then fails with 55000 for a table
/// without a key.
Result<ElementRows> edge_rows(BindContext& context, const GraphSchema& graph,
                              std::span<const EdgeUse> uses,
                              std::span<const OutputColumn> properties, bool needs_identity);

/// Returns the subquery (SELECT value FROM rows), whose result has `type`.
ExprPtr subquery_of(BindContext& context, SubqueryKind kind, Type type, LogicalPtr rows,
                    ExprPtr value);

}  // namespace aerolith
