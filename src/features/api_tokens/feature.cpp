#include "session/feature.h"

namespace aerolith {

std::span<const FunctionSpec> api_token_calls();

Feature api_tokens_feature() {
    return {.functions = {api_token_calls()}};
}

}  // namespace aerolith
