#pragma once

#include <memory>
#include <vector>

#include "planner/logical/operators.h"

namespace aerolith {

/// The plan and output columns of a bound query.
struct SelectOutput {
    LogicalPtr plan;
    std::vector<OutputColumn> columns;
    std::shared_ptr<const QueryRecord> record;  // set only for deparsing; see FormRecorder
};

}  // namespace aerolith
