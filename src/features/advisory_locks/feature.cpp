#include "session/feature.h"

namespace aerolith {

std::span<const FunctionSpec> advisory_lock_calls();

Feature advisory_locks_feature() {
    return {.functions = {advisory_lock_calls()}};
}

}  // namespace aerolith
