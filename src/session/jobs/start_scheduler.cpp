#include "session/jobs/start_scheduler.h"

#include <map>

#include "replication/watches/watch_slot.h"
#include "session/feature.h"
#include "session/instance.h"
#include "session/instance_parts.h"
#include "session/jobs/job_session.h"
#include "features/support/stream_jobs.h"

namespace aerolith {

namespace {

/// Drops the replication slots that jobs and watches no longer need. Runs on the leader. Not thread-safe.
class UnusedSlots {
  public:
    explicit UnusedSlots(Instance::Parts& node) : node_(node) {}

    /// Does the work if it is due. After an error, a later call does the rest.
    /// The slot of an ended changefeed stays for a while, so that a new feed can start at one of its cursors. Of the
    /// slots that became unused within one minute, the one with the oldest position serves all cursors.
    Status sweep(CancelToken& cancel) {
        if (!next_sweep_.passed()) return {};
        next_sweep_ = Deadline::after(std::chrono::seconds(5));
        const CatalogPtr shared = TRY(node_.catalog(kPostgresDatabase));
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

  private:
    Instance::Parts& node_;
    std::map<std::string, std::chrono::nanoseconds> unused_since_;  // by slot
    Deadline next_sweep_ = Deadline::after(std::chrono::seconds(0));
};

}  // namespace

std::shared_ptr<JobScheduler> start_job_scheduler(
    Instance& instance, std::function<bool()> leads,
    std::function<void(Severity, const std::string&)> report) {
    Instance::Parts& parts = instance.parts();
    const auto run = [&instance, &parts](DurableJob& job) {
        const JobKind* kind = find_job_kind(job.stored().record.kind);
        kind && kind->run ? kind->run(job, instance) : run_in_session(job, parts);
    };
    const auto due_jobs = [&parts, slots = std::make_shared<UnusedSlots>(parts)](
                              std::span<const StoredJob> stored, CancelToken& cancel) {
        std::vector<std::unique_ptr<DurableJob>> due;
        // The next step retries after an error.
        for (const auto& feature : parts.features) (void)feature->add_due_jobs(stored, due, cancel);
        (void)slots->sweep(cancel);
        parts.analyzer->add_due_jobs(stored, due);
        return Result<decltype(due)>(std::move(due));
    };
    return std::make_shared<JobScheduler>(JobScheduler::Host{
        *parts.storage, [&parts] { return parts.has_joined.load() && !parts.terminating.load(); },
        std::move(leads), run, std::move(report), due_jobs});
}

}  // namespace aerolith
