#pragma once

#include "common/result.h"

namespace aerolith {

/// Fails with SQLSTATE 53200 if `bytes` of aggregate states exceed a quarter of the machine's memory. States cannot be
/// spilled, so work_mem does not limit them.
Status check_state_memory(std::size_t bytes);

}  // namespace aerolith
