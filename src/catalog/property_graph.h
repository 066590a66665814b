#pragma once

#include <memory>

#include "catalog/descriptors.h"
#include "common/result.h"
#include "parser/ast/graph.h"

namespace aerolith {

/// Returns the definition of a property graph, which is a view that selects only from PROPERTY GRAPH (...), or null for
/// any other relation. The names in it are symbols of `relation.query`.
Result<std::shared_ptr<const ast::PropertyGraph>> decode_property_graph(
    const RelationDescriptor& relation);
/// Fails with 42809 unless `relation` is a property graph.
Status require_property_graph(const RelationDescriptor& relation);

}  // namespace aerolith
