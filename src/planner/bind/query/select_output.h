#pragma once

#include <memory>
#include <vector>

#include "planner/logical/operators.h"

namespace aerolith {

/// A bound query.
struct SelectOutput {
    LogicalPtr plan;
    std::vector<OutputColumn> columns;
    std::shared_ptr<const QueryRecord> record;  // see FormRecorder
};

}  // namespace aerolith
