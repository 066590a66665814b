#include "session/feature.h"

namespace aerolith {

std::span<const FunctionSpec> large_object_calls();

Feature large_objects_feature() {
    return {.functions = {large_object_calls()}};
}

}  // namespace aerolith
