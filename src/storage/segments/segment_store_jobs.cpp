// The background builds of SegmentStore.
#include "storage/segments/segment_store.h"

namespace aerolith {

Status SegmentStore::resume_builds() {
    for (std::unique_ptr<SegmentJob>& job : TRY(SegmentJob::resume_all(options_, wake_))) {
        const std::lock_guard lock(mutex_);
        const SegmentJob::Plan& plan = job->plan();
        add_build_request(plan.request, plan.span, kRowsWorthBuilding);
        if (!jobs_.try_emplace(plan.request.table.start, std::move(job)).second) job->finish();
        wake_();
    }
    return {};
}

std::unique_ptr<SegmentJob> SegmentStore::take_ended_job() {
    for (const auto& [table, job] : jobs_) {
        if (job->state() == JobState::kCancelling) build_requests_.erase(table);
        const auto pending_build = build_requests_.find(table);
        if (pending_build == build_requests_.end() ||
            pending_build->second.rows < kRowsWorthBuilding)
            return std::move(jobs_.extract(table).mapped());
    }
    return nullptr;
}

bool SegmentStore::has_checkpoint_room() const {
    const std::lock_guard lock(mutex_);
    return disk_bytes_ + checkpoint_bytes_ + options_.sizes.bytes <= options_.disk_bytes / 2;
}

KeySpan SegmentStore::next_span(const BuildRequest& pending_build, bool& replaces) {
    KeySpan span{pending_build.span.start, pending_build.request.table.end};
    auto is_good = [&](const Entry& entry) {
        return *entry.segment->shape == *pending_build.request.shape && !needs_rebuild(entry);
    };
    auto next = first_ending_after(span.start);
    for (; next != entries_.end() && next->first <= span.start && is_good(next->second); ++next)
        span.start = next->second.segment->span.end;
    replaces = next != entries_.end() && next->first <= span.start;
    if (replaces) span.start = next++->first;
    if (next != entries_.end()) span.end = std::min(span.end, next->first);
    return span;
}

bool SegmentStore::build_next() {
    std::unique_lock lock(mutex_);
    if (const std::unique_ptr<SegmentJob> ended = take_ended_job()) {
        lock.unlock();
        ended->finish();
        return true;
    }
    checkpoint_bytes_ = 0;
    for (const auto& [table, job] : jobs_)
        if (job->checkpoint()) checkpoint_bytes_ += job->checkpoint()->bytes();
    const auto job_of = [&](const std::string& table) {
        return jobs_.contains(table) ? jobs_.at(table).get() : nullptr;
    };
    const auto found = std::ranges::find_if(build_requests_, [&](const auto& pending_build) {
        const SegmentJob* job = job_of(pending_build.first);
        return pending_build.second.rows >= kRowsWorthBuilding &&
               !(job && job->state() == JobState::kPaused);
    });
    if (found == build_requests_.end()) return false;
    SegmentJob* job = job_of(found->first);
    const BuildRequest pending_build = std::move(build_requests_.extract(found).mapped());
    bool replaces = false;
    const KeySpan span = next_span(pending_build, replaces);
    if (span.start >= pending_build.span.end) return true;
    const SegmentPtr built = build(lock, span, pending_build.request.shape,
                                   job && !replaces ? job->checkpoint() : nullptr);
    if (built && built->span.end < pending_build.span.end)
        add_build_request(pending_build.request, {built->span.end, pending_build.span.end},
                          pending_build.rows);
    if (!built || replaces) return true;
    const std::string& table = pending_build.request.table.start;
    const KeySpan wanted =
        build_requests_.contains(table) ? build_requests_.at(table).span : pending_build.span;
    lock.unlock();
    if (!job) {
        auto begun =
            SegmentJob::begin({pending_build.request, pending_build.span}, options_, wake_);
        const std::lock_guard again(mutex_);
        job = (jobs_[table] = std::move(begun)).get();
    }
    job->advance(*built, wanted, rows_);
    return true;
}

}  // namespace aerolith
