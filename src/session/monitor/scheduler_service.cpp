#include "session/monitor/scheduler_service.h"

#include "runtime/share_scheduler.h"
#include "session/instance_parts.h"
#include "session/monitor/node_metrics.h"

namespace aerolith {

std::unique_ptr<Service> start_scheduler_service(Instance::Parts& node) {
    const auto is_busy = std::make_shared<bool>(true);
    const auto interval = [is_busy]() -> std::chrono::nanoseconds {
        return (*is_busy ? 1 : 5) * ShareScheduler::kTickInterval;
    };
    return thread_scheduler().start_service(
        {"schedule", {}, ShareScheduler::kTickInterval, interval}, [&node, is_busy] {
            ShareScheduler& scheduler = ShareScheduler::instance();
            const StoreWriteLoad writes =
                node.storage->transactions().store().engine().write_load();
            *is_busy = scheduler.tick(writes.pressure, system_clock().monotonic_nanos()) ||
                       writes.is_flushing || node.workers->queued() > 0;
            node.workers->supervise(scheduler.is_contended());
            return false;
        });
}

void configure_admission(const SettingFiles& settings) {
    ShareScheduler& scheduler = ShareScheduler::instance();
    scheduler.max_long_statements = settings.integer("aerolith.max_long_statements");
    scheduler.max_queued_statements = settings.integer("aerolith.max_queued_statements");
}

void add_scheduler_metrics(Instance::Parts& node, MetricList& list) {
    ShareScheduler& scheduler = ShareScheduler::instance();
    const ShareScheduler::Gauges gauges = scheduler.gauges();
    list.add("admission_waiting", gauges.queued_statements, "",
             "Number of statements that are waiting for admission.");
    list.count("admission_queued", scheduler.counters.queued, "",
               "Number of times that a statement had to wait for admission.");
    list.count("admission_rejected", scheduler.counters.rejected, "",
               "Number of statements that failed because an admission queue was full.");
    list.add("scheduler_shares", gauges.active_shares, "",
             "Number of resource groups, and roles without one, that compete for the CPU.");
    list.add("scheduler_waiting", node.workers->queued(), "",
             "Number of statements and parallel tasks that are waiting for a worker thread.");
    list.count("scheduler_displaced", scheduler.counters.displaced, "",
               "Number of times that a short statement moved to a worker thread because its role "
               "or resource group had more than its share of the CPU.");
    list.add("scheduler_idle_priority", node.workers->has_idle_priority(), "",
             "1 if the worker threads run at idle priority, otherwise 0.");
    list.add("write_pressure", static_cast<std::uint64_t>(scheduler.write_pressure()), "",
             "How close the storage engine of any node is to stalling writes, from 0 to 100.");
    list.count("commits_throttled", scheduler.counters.delayed_commits, "",
               "Number of commits that were delayed because of write pressure.");
    list.count("store_write_stalls",
               node.storage->transactions().store().engine().write_load().stalls, "",
               "Number of times that RocksDB has begun to delay or stop the writes of this node.");
}

}  // namespace aerolith
