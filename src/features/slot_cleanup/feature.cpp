#include "session/feature.h"

#include <map>

#include "ddl/organizations/node_roles.h"
#include "features/support/stream_jobs.h"
#include "replication/watches/watch_slot.h"
#include "session/instance_parts.h"
#include "session/monitor/node_metrics.h"

namespace aerolith {
namespace {

/// Drops the replication slots that jobs and watches no longer need. Reports the metrics of all slots.
class SlotCleaner final : public NodeHooks {
  public:
    explicit SlotCleaner(Instance::Parts& node) : node_(node) {}

    /// The slot of an ended changefeed stays for a while, so that a new feed can start at one of its cursors. Of the
    /// slots that became unused within one minute, the one with the oldest position serves all cursors.
    Status add_due_jobs(std::span<const StoredJob>, std::vector<std::unique_ptr<DurableJob>>&,
                        CancelToken& cancel) override {
        if (!next_sweep_.passed()) return {};
        next_sweep_ = Deadline::after(std::chrono::seconds(5));
        const CatalogPtr shared = TRY(node_.catalog(kPostgresDatabase));
        if (!starts_jobs_of(kInvalidOid, kInvalidOid, *shared, *node_.storage)) return {};
        constexpr std::chrono::minutes kMinute{1}, kCursorLifetime{10};
        std::vector<SlotStatus> slots = TRY(node_.changes->slots());
        std::ranges::sort(slots, {}, [](const SlotStatus& slot) {
            return std::pair(slot.state.invalidated || slot.state.confirmed == 0,
                             slot.state.confirmed);
        });
        // The jobs are listed second, because CREATE CHANGEFEED releases its slot after it has stored the job.
        std::set<std::string> owned;
        for (const StoredJob& job : TRY(JobTable(node_.storage->transactions()).list()))
            if (!job.record.has_ended())
                owned.insert(job_slot(job.record.number, kInvalidOid).name);
        const std::chrono::nanoseconds now(system_clock().monotonic_nanos());
        auto before = std::exchange(unused_since_, {});
        std::set<std::pair<Oid, std::int64_t>> covered;
        for (const SlotStatus& status : slots) {
            const SlotDefinition& slot = status.state.definition;
            if (slot.plugin != kJobSlotPlugin || status.active_process || owned.contains(slot.name))
                continue;
            if (slot.name == WatchSlot::name_of(slot.database)) {
                const std::chrono::milliseconds retention(
                    node_.setting_files->integer("aerolith.watch_retention"));
                if (WatchSlot::is_abandoned(status.state, retention))
                    (void)node_.changes->drop_slot(slot.name, {0, slot.database, cancel});
                continue;
            }
            const auto since = unused_since_[slot.name] =
                before.try_emplace(slot.name, now).first->second;
            if (since == now) continue;
            if (now - since > kCursorLifetime + kMinute ||
                shared->databases().find(slot.database) == shared->databases().end() ||
                !covered.emplace(slot.database, since / kMinute).second)
                (void)node_.changes->drop_slot(slot.name, {0, slot.database, cancel});
        }
        return {};
    }

    void add_metrics(MetricList& list) override {
        const Result<std::vector<SlotStatus>> slots = node_.changes->local_slots();
        if (!slots.ok()) return;
        for (const SlotStatus& slot : *slots) {
            const std::string label = "slot " + slot.state.definition.name;
            list.add("slot_retained_bytes", static_cast<std::uint64_t>(slot.retained_bytes), "B",
                     "Size of the changes that a replication slot retains on this node.", label);
            list.add("slot_lag", static_cast<std::uint64_t>(slot.lag_micros), "us",
                     "Age of the oldest transaction that a replication slot retains on this node.",
                     label);
            list.add("slot_invalidated", slot.state.invalidated, "",
                     "1 if a replication slot has exceeded max_slot_wal_keep_size.", label);
        }
    }

  private:
    Instance::Parts& node_;
    std::map<std::string, std::chrono::nanoseconds> unused_since_;  // by slot
    Deadline next_sweep_ = Deadline::after(std::chrono::seconds(0));
};

}  // namespace

Feature slot_cleanup_feature() {
    return {.node_hooks = make_node_hooks<SlotCleaner>};
}

}  // namespace aerolith
