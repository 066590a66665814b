#include "session/feature.h"
#include "features/large_objects/open_large_objects.h"

namespace aerolith {

std::span<const FunctionSpec> large_object_calls();

Feature large_objects_feature() {
    return {.functions = {large_object_calls()},
            .session_hooks = make_session_hooks<OpenLargeObjects, CatalogView>};
}

}  // namespace aerolith
