#include "session/feature.h"
#include "catalog/incremental_view.h"
#include "features/incremental_views/view_job.h"
#include "features/incremental_views/view_scheduler.h"

namespace aerolith {

Feature incremental_views_feature() {
    return {.jobs = {{kIncrementalViewJob, with_components<maintain_incremental_view>}},
            .node_hooks = make_node_hooks<ViewScheduler>};
}

}  // namespace aerolith
