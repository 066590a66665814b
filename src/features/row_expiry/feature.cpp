#include "session/feature.h"
#include "features/row_expiry/expiry_scheduler.h"
#include "features/row_expiry/row_expiry.h"

namespace aerolith {

std::span<const FunctionSpec> expiry_calls();

Feature row_expiry_feature() {
    return {.functions = {expiry_calls()},
            .jobs = {{kExpiryJob, with_components<resume_expiry>}},
            .node_hooks = make_node_hooks<ExpiryScheduler>};
}

}  // namespace aerolith
