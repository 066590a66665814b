#include "session/feature.h"
#include "extensions/extensions.h"

namespace aerolith {

std::span<const FunctionSpec> server_file_calls();
std::span<const SetFunctionSpec> server_file_sets();
BuiltInExtension adminpack_extension();

Feature server_files_feature() {
    return {.functions = {server_file_calls()},
            .set_functions = {server_file_sets()},
            .extensions = {adminpack_extension}};
}

}  // namespace aerolith
