#include "session/feature.h"
#include "features/logical_decoding/sender/replication_commands.h"

namespace aerolith {

std::span<const FunctionSpec> replication_slot_calls();
std::span<const SetFunctionSpec> replication_slot_sets();

Feature logical_decoding_feature() {
    return {.functions = {replication_slot_calls()},
            .set_functions = {replication_slot_sets()},
            .open_replication = open_replication_commands};
}

}  // namespace aerolith
