// Catalog entries of the built-in trigger functions, which are implemented in session/routines/built_in_triggers.cpp.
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
                       "Trigger function that skips updates that do not change the row.")),
    volatile_(
        on_null(function(3752, "tsvector_update_trigger() -> trigger", not_as_trigger,
                         "Trigger function that updates a tsvector column from text columns."))),
    volatile_(on_null(function(3753, "tsvector_update_trigger_column() -> trigger", not_as_trigger,
                               "Trigger function that updates a tsvector column, using the text "
                               "search configuration stored in another column."))),
    volatile_(function(
        15507, "aerolith.document_version_trigger() -> trigger", not_as_trigger,
        "Trigger function that maintains the columns version and updated_at of a collection.")),
};

}  // namespace

std::span<const FunctionSpec> trigger_functions() {
    return kTriggerFunctions;
}

}  // namespace aerolith
