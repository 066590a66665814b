// Trigger functions that are built in; session/routines/built_in_triggers.cpp has what they do.
#include "functions/families.h"
#include "functions/spec.h"

namespace aerolith {
namespace {

Status not_as_trigger(EvalContext&, std::span<const Vector>, std::size_t, Vector&) {
    return Error(SqlState::kFeatureNotSupported,
                 "trigger functions can only be called as triggers");
}

constexpr FunctionSpec kTriggerFunctions[] = {
    volatile_(function(1291, "suppress_redundant_updates_trigger() -> trigger", not_as_trigger,
                       "Leaves out updates that change nothing.")),
    volatile_(on_null(function(3752, "tsvector_update_trigger() -> trigger", not_as_trigger,
                               "Keeps a tsvector column up to date."))),
    volatile_(on_null(function(3753, "tsvector_update_trigger_column() -> trigger", not_as_trigger,
                               "The same by the configuration that a column names."))),
};

}  // namespace

std::span<const FunctionSpec> trigger_functions() {
    return kTriggerFunctions;
}

}  // namespace aerolith
