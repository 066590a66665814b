#include "session/feature.h"
#include "extensions/extensions.h"

namespace aerolith {

std::span<const FunctionSpec> restored_statistics_calls();
std::span<const FunctionSpec> statistics_calls();
BuiltInExtension pg_stat_statements_extension();

Feature statistics_feature() {
    return {.functions = {restored_statistics_calls(), statistics_calls()},
            .extensions = {pg_stat_statements_extension}};
}

}  // namespace aerolith
