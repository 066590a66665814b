#include "features/incremental_views/view_scheduler.h"

#include "catalog/incremental_view.h"
#include "replication/feeds/feed_definition.h"
#include "replication/watches/watch_slot.h"
#include "session/instance_parts.h"
#include "session/jobs/stream_jobs.h"

namespace aerolith {

Status StreamJobScheduler::refresh_views() {
    const CatalogPtr shared = TRY(node_.catalog(kPostgresDatabase));
    std::erase_if(databases_, [&](const auto& known) {
        return shared->databases().find(known.first) == shared->databases().end();
    });
    for (const auto& [database, descriptor] : shared->databases()) {
        Database& known = databases_[database];
        if (!descriptor->allow_connections) continue;
        const CatalogPtr catalog = TRY(node_.catalog(database));
        if (std::exchange(known.catalog_number, catalog->number()) == catalog->number()) continue;
        known.views.clear();
        for (const auto& [oid, relation] : catalog->relations())
            if (is_maintained_view(*relation)) known.views[oid] = relation;
    }
    return {};
}

Status StreamJobScheduler::end_if_obsolete(const StoredJob& job, CancelToken& cancel) {
    const bool is_view = job.record.kind == kIncrementalViewJob;
    if (job.record.state != JobState::kPaused || (!is_view && job.record.kind != kChangefeedJob))
        return {};
    const auto database = databases_.find(job.origin.database);
    if (database != databases_.end() && (!is_view || database->second.views.contains(job.table)))
        return {};
    const auto end = [](std::optional<StoredJob>& found) {
        if (found && !found->record.has_ended()) found->record.state = JobState::kCancelling;
        return Status();
    };
    return JobTable(node_.storage->transactions()).change(job.record.number, end, &cancel);
}

Status StreamJobScheduler::add_due_jobs(std::span<const StoredJob> stored,
                                        std::vector<std::unique_ptr<DurableJob>>& due,
                                        CancelToken& cancel) {
    TRY(refresh_views());
    std::erase_if(started_, [](const auto& each) { return !jobs().is_running(each.second); });
    std::erase_if(next_start_, [](const auto& each) { return each.second.passed(); });
    std::set<Oid> maintained;
    for (const auto& [view, job] : started_) maintained.insert(view);
    for (const StoredJob& job : stored) {
        TRY(end_if_obsolete(job, cancel));
        if (job.record.kind == kIncrementalViewJob && !job.record.has_ended())
            maintained.insert(job.table);
    }
    // DROP DATABASE cancels the jobs, and needs a moment without them.
    for (const Oid view : maintained)
        next_start_.insert_or_assign(view, Deadline::after(std::chrono::seconds(2)));
    TRY(start_views(std::move(maintained), due));
    if (!next_sweep_.passed()) return {};
    next_sweep_ = Deadline::after(std::chrono::seconds(5));
    return drop_unused_slots(cancel);
}

/// A role gets another job only while it has fewer than remain free, so that it cannot starve the other roles.
Status StreamJobScheduler::start_views(std::set<Oid> maintained,
                                       std::vector<std::unique_ptr<DurableJob>>& due) {
    const CatalogPtr shared = TRY(node_.catalog(kPostgresDatabase));
    std::map<Oid, std::size_t> held;  // by owner
    for (const auto& [database, known] : databases_)
        for (const auto& [oid, view] : known.views) held[view->owner] += maintained.count(oid);
    for (const auto& [database, known] : databases_) {
        for (const auto& [oid, view] : known.views) {
            const RoleDescriptor* owner = shared->role(view->owner);
            const std::size_t reserved = owner && owner->superuser ? 0 : held[view->owner];
            if (next_start_.contains(oid) || maintained.size() + reserved >= kMaxStreamJobs)
                continue;
            ++held[view->owner];
            const JobOrigin origin{
                database, view->owner, view->owner, {}, "incremental view: " + view->name};
            due.push_back(std::make_unique<DurableJob>(
                *node_.storage, std::string(kIncrementalViewJob), view->name, origin, oid, oid));
            started_[oid] = due.back()->stored().record.number;
            maintained.insert(oid);
        }
    }
    return {};
}

/// The slot of an ended changefeed stays for a while, so that a new feed can start at one of its cursors. Of the slots
/// that became unused within one minute, the one with the oldest position serves all cursors.
Status StreamJobScheduler::drop_unused_slots(CancelToken& cancel) {
    constexpr std::chrono::minutes kMinute{1}, kCursorLifetime{10};
    std::vector<SlotStatus> slots = TRY(node_.changes->slots());
    std::ranges::sort(slots, {}, [](const SlotStatus& slot) {
        return std::pair(slot.state.invalidated || slot.state.confirmed == 0, slot.state.confirmed);
    });
    // The jobs are listed second, because CREATE CHANGEFEED releases its slot after it has stored the job.
    std::set<std::string> owned;
    for (const StoredJob& job : TRY(JobTable(node_.storage->transactions()).list()))
        if (!job.record.has_ended()) owned.insert(job_slot(job.record.number, kInvalidOid).name);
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
        if (now - since > kCursorLifetime + kMinute || !databases_.contains(slot.database) ||
            !covered.emplace(slot.database, since / kMinute).second)
            (void)node_.changes->drop_slot(slot.name, {0, slot.database, cancel});
    }
    return {};
}

}  // namespace aerolith
