#pragma once

#include "common/result.h"

namespace aerolith {

/// Fails with 54001 if more than half of the fiber's stack is in use. The binder calls this at every nesting level,
/// which leaves enough stack for later passes over the tree, whose frames are smaller. Always succeeds outside a fiber.
Status check_stack_depth();

}  // namespace aerolith
