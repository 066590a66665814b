#include "session/feature.h"

namespace aerolith {

std::span<const FunctionSpec> cluster_calls();
std::span<const FunctionSpec> digest_calls();
std::span<const FunctionSpec> encryption_calls();
std::span<const FunctionSpec> failure_calls();

Feature cluster_admin_feature() {
    return {.functions = {cluster_calls(), digest_calls(), encryption_calls(), failure_calls()}};
}

}  // namespace aerolith
