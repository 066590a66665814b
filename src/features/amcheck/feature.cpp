#include "session/feature.h"
#include "extensions/extensions.h"

namespace aerolith {

std::span<const FunctionSpec> index_check_calls();
BuiltInExtension amcheck_extension();

Feature amcheck_feature() {
    return {.functions = {index_check_calls()}, .extensions = {amcheck_extension}};
}

}  // namespace aerolith
