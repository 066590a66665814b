#include "session/feature.h"
#include "extensions/extensions.h"
#include "features/cron/cron_scheduler.h"

namespace aerolith {

BuiltInExtension pg_cron_extension();

Feature cron_feature() {
    return {.extensions = {pg_cron_extension},
            .jobs = {{.name = CronTask::kJob, .run = run_cron_job}},
            .node_hooks = make_node_hooks<CronScheduler>};
}

}  // namespace aerolith
