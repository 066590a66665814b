#include "session/feature.h"
#include "extensions/extensions.h"
#include "features/cron/cron_scheduler.h"
#include "types/datetime/zone.h"

namespace aerolith {

BuiltInExtension pg_cron_extension();

static Status check_cron_setting(std::string_view name, std::string_view value) {
    if (name == "cron.timezone" && !find_zone(value)) return unknown_zone(value);
    return {};
}

Feature cron_feature() {
    return {.extensions = {pg_cron_extension},
            .jobs = {{.name = CronTask::kJob, .run = run_cron_job}},
            .node_hooks = make_node_hooks<CronScheduler>,
            .check_setting = check_cron_setting};
}

}  // namespace aerolith
