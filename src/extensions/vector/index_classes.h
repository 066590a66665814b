#pragma once

#include "catalog/operator_classes/operator_class.h"

namespace aerolith::embedding {

/// Appends the operator classes of the access methods hnsw and ivfflat.
void add_index_classes(std::vector<OperatorClass>& classes);

}  // namespace aerolith::embedding
