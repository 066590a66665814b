#include "storage/segments/segment_store.h"

#include "common/memory_pin.h"
#include "common/process_memory.h"

namespace aerolith {
namespace {

/// Fewer rows than this are read about as fast from the row store.
constexpr std::size_t kRowsWorthMissing = 256;
/// A scan requests a rebuild when the delta exceeds one change per kRowsPerChangeRebuilt rows. Writers drop the segment at
/// one change per kRowsPerChangeDropped rows. A small segment counts as a quarter of the maximum size.
constexpr std::size_t kRowsPerChangeRebuilt = 16, kRowsPerChangeDropped = 4;
/// A segment read within this time is not evicted. Otherwise a scan of more data than fits would evict the segments
/// that it needs next.
constexpr std::int64_t kIdleNanos = 60'000'000'000;
/// Files are read in whole columns, so a scan that needs a smaller fraction of a segment uses the row store.
constexpr std::size_t kLoadedRowsPerWanted = 16;
constexpr std::size_t kMaxBuildRequests = 1024;

bool overlap(const KeySpan& left, const KeySpan& right) {
    return (right.end.empty() || left.start < right.end) && right.start < left.end;
}

bool outgrows(Delta::Size delta, std::size_t rows, std::size_t rows_per_change,
              const SegmentSizes& sizes) {
    return delta.changes * rows_per_change > std::max(rows, sizes.rows / 4) ||
           delta.bytes * rows_per_change > sizes.bytes;
}

}  // namespace

void SegmentStore::enable(SegmentOptions options, Clock& clock, std::function<void()> wake) {
    options_ = std::move(options);
    clock_ = &clock;
    wake_ = std::move(wake);
}

SegmentStore::Entries::iterator SegmentStore::first_ending_after(std::string_view key) {
    const auto next = entries_.upper_bound(key);
    if (next == entries_.begin()) return next;
    return key < std::prev(next)->second.segment->span.end ? std::prev(next) : next;
}

SegmentStore::Entries::iterator SegmentStore::drop(Entries::iterator entry) {
    bytes_ -= entry->second.segment->memory();
    if (entry->second.file) disk_bytes_ -= entry->second.file->bytes();
    return entries_.erase(entry);
}

void SegmentStore::drop_overlapping(const KeySpan& span) {
    auto entry = first_ending_after(span.start);
    while (entry != entries_.end() && overlap(entry->second.segment->span, span))
        entry = drop(entry);
}

void SegmentStore::note(std::span<const RowChange> changes) {
    for (const RowChange& change : changes) {
        std::lock_guard lock(mutex_);
        if (entries_.empty() && builds_.empty()) return;
        auto takes = [&, &sizes = options_.sizes](Delta& delta, std::size_t rows) {
            return change.row.size() < sizes.bytes &&
                   !outgrows(delta.add(change), rows, kRowsPerChangeDropped, sizes);
        };
        for (Build& build : builds_) {
            if (build.delta && build.span.contains(change.key) &&
                !takes(*build.delta, options_.sizes.rows))
                build.delta = nullptr;
        }
        const auto found = first_ending_after(change.key);
        if (found != entries_.end() && found->first <= change.key &&
            !takes(*found->second.delta, found->second.segment->rows()))
            drop(found);
    }
}

void SegmentStore::invalidate_rows(const KeySpan& span) {
    std::lock_guard lock(mutex_);
    drop_overlapping(span);
    for (Build& build : builds_)
        if (overlap(build.span, span)) build.delta = nullptr;
    const auto gone = std::erase_if(build_requests_, [&](const auto& pending_build) {
        return overlap(pending_build.second.span, span);
    });
    if (gone > 0 && !jobs_.empty()) wake_();
}

bool SegmentStore::needs_rebuild(const Entry& entry) const {
    return outgrows(entry.delta->size(), entry.segment->rows(), kRowsPerChangeRebuilt,
                    options_.sizes);
}

SegmentPiece SegmentStore::first_piece(const SegmentRequest& request, const KeySpan& span,
                                       Timestamp at) {
    if (options_.memory_bytes == 0) return {span};
    const SegmentUse use = request.use == SegmentUse::kAuto ? options_.automatic : request.use;
    if (use == SegmentUse::kOff) {
        invalidate_rows(request.table);
        return {span};
    }
    std::unique_lock lock(mutex_);
    auto found = first_ending_after(span.start);
    auto is_found = [&] { return found != entries_.end() && found->first <= span.start; };
    if (is_found() && *found->second.segment->shape != *request.shape) found = drop(found);
    if (!is_found()) {
        KeySpan gap = span;
        if (found != entries_.end()) gap.end = std::min(gap.end, found->first);
        if (use != SegmentUse::kOn || !build(lock, gap, request.shape)) return {std::move(gap)};
        found = first_ending_after(span.start);
    }
    Entry& entry = found->second;
    SegmentPiece piece{{span.start, std::min(span.end, entry.segment->span.end)}};
    if (at < entry.segment->newest) return piece;
    entry.used_at = clock_->monotonic_nanos();
    ++entry.scans;
    if (needs_rebuild(entry) && add_build_request(request, entry.segment->span, kRowsWorthBuilding))
        wake_();
    Entry read = entry;
    lock.unlock();
    read.segment = read.file ? load(read, request, piece.span)
                             : pin_shared(read.segment, read.segment.get(), read.segment->memory());
    if (read.segment)
        piece.cursor.emplace(std::move(read.segment), std::move(read.delta), piece.span, at,
                             request.columns);
    return piece;
}

SegmentPtr SegmentStore::load(const Entry& entry, const SegmentRequest& request,
                              const KeySpan& span) {
    const SegmentKeys& keys = *entry.segment->keys;
    const std::size_t rows = keys.find(span.end).row - keys.find(span.start).row;
    if (!request.reads_files || rows * kLoadedRowsPerWanted < keys.rows()) return nullptr;
    Result<SegmentPtr> loaded = entry.file->load(*entry.segment, request.columns);
    if (loaded.ok()) return *std::move(loaded);
    options_.report(loaded.error());
    const std::lock_guard lock(mutex_);
    const auto found = entries_.find(entry.segment->span.start);
    if (found != entries_.end() && found->second.file == entry.file) drop(found);
    if (add_build_request(request, entry.segment->span, kRowsWorthBuilding)) wake_();
    return nullptr;
}

void SegmentStore::missed(const SegmentRequest& request, const KeySpan& span, std::size_t rows) {
    if (options_.memory_bytes == 0 || request.use == SegmentUse::kOff || rows < kRowsWorthMissing)
        return;
    std::lock_guard lock(mutex_);
    if (add_build_request(request, span, rows)) wake_();
}

bool SegmentStore::add_build_request(const SegmentRequest& request, const KeySpan& span,
                                     std::size_t rows) {
    if (build_requests_.size() >= kMaxBuildRequests &&
        !build_requests_.contains(request.table.start))
        build_requests_.erase(build_requests_.begin());
    BuildRequest& pending_build =
        build_requests_.try_emplace(request.table.start, BuildRequest{request, span}).first->second;
    pending_build.request = request;
    pending_build.span = {std::min(pending_build.span.start, span.start),
                          std::max(pending_build.span.end, span.end)};
    pending_build.rows += rows;
    return pending_build.rows >= kRowsWorthBuilding;
}

SegmentStore::Residence SegmentStore::make_room(const Entry* replaced) {
    if (process_memory::is_short()) return Residence::kNone;
    const std::size_t needed = (builds_.size() + 1) * options_.sizes.bytes;
    auto drop_idle = [&](bool with_file) {
        auto oldest = entries_.end();
        for (auto entry = entries_.begin(); entry != entries_.end(); ++entry)
            if ((entry->second.file || !with_file) && &entry->second != replaced &&
                (oldest == entries_.end() || entry->second.used_at < oldest->second.used_at))
                oldest = entry;
        if (oldest == entries_.end() ||
            clock_->monotonic_nanos() - oldest->second.used_at < kIdleNanos)
            return false;
        drop(oldest);
        return true;
    };
    const std::size_t freed = replaced ? replaced->segment->memory() : 0;
    auto fits = [&](std::size_t most) { return bytes_ - freed + needed <= most; };
    // Segments in files keep their keys in memory, so reserve part of the budget for those.
    const std::size_t for_columns =
        options_.memory_bytes - (options_.disk_bytes > 0 ? options_.memory_bytes / 4 : 0);
    const bool is_forced = options_.files_every > 0 && ++begun_ % options_.files_every == 0;
    while (!is_forced && !fits(for_columns) && drop_idle(false)) {
    }
    const bool compresses = options_.files_every > 0 && begun_ % options_.files_every == 1;
    if (!is_forced && fits(for_columns))
        return compresses || !fits(for_columns / 2) ? Residence::kShortMemory : Residence::kMemory;
    while (disk_bytes_ + checkpoint_bytes_ + needed > options_.disk_bytes)
        if (!drop_idle(true)) return Residence::kNone;
    return fits(options_.memory_bytes) ? Residence::kFile : Residence::kNone;
}

Result<SegmentStore::Entry> SegmentStore::make_entry(const Entry& old, const KeySpan& span,
                                                     RowShapePtr shape, Residence home,
                                                     SegmentCheckpoint* checkpoint) {
    Entry entry;
    if (old.segment && *old.segment->shape == *shape)
        entry.segment = old.segment->updated(old.delta->changes(*old.segment)->all);
    if (!entry.segment)
        entry.segment =
            TRY(Segment::build(rows_, span, std::move(shape), options_.sizes,
                               home == Residence::kShortMemory ? StringCompression::kCompressed
                                                               : StringCompression::kPlain,
                               checkpoint));
    if (checkpoint && !old.segment && has_checkpoint_room()) (void)checkpoint->add(*entry.segment);
    if (home != Residence::kFile) return entry;
    entry.file = TRY(SegmentFile::write(*entry.segment, *options_.disk,
                                        fmt::format("{}/{}", options_.directory, ++files_)));
    auto keys_only = std::make_shared<Segment>(*entry.segment);
    std::ranges::fill(keys_only->columns, nullptr);
    entry.segment = std::move(keys_only);
    return entry;
}

SegmentPtr SegmentStore::build(std::unique_lock<std::mutex>& lock, const KeySpan& span,
                               RowShapePtr shape, SegmentCheckpoint* checkpoint) {
    const auto found = entries_.find(span.start);
    const Residence home = make_room(found == entries_.end() ? nullptr : &found->second);
    if (home == Residence::kNone) return nullptr;
    const Entry old = found == entries_.end() ? Entry() : found->second;
    const auto build = builds_.insert(builds_.end(), {span, std::make_shared<Delta>()});
    lock.unlock();
    // Errors are ignored: a corrupt row is reported by the scan that reads it, and a disk error by writers.
    Result<Entry> entry = make_entry(old, span, std::move(shape), home, checkpoint);
    lock.lock();
    std::shared_ptr<Delta> delta = std::move(build->delta);
    builds_.erase(build);
    if (!entry.ok() || !delta) return nullptr;
    drop_overlapping(entry->segment->span);
    bytes_ += entry->segment->memory();
    if (entry->file) disk_bytes_ += entry->file->bytes();
    entry->delta = std::move(delta);
    entry->used_at = clock_->monotonic_nanos();
    return (entries_[span.start] = std::move(*entry)).segment;
}

std::vector<SegmentStore::Line> SegmentStore::list() const {
    std::lock_guard lock(mutex_);
    std::vector<Line> lines;
    for (const auto& [start, entry] : entries_) {
        const Delta::Size delta = entry.delta->size();
        lines.push_back({entry.segment->span, entry.segment->rows(),
                         entry.segment->memory() + delta.bytes,
                         entry.file ? entry.file->bytes() : 0, delta.changes, entry.scans});
    }
    return lines;
}

void SegmentStore::evict_lru(std::size_t bytes) {
    const std::lock_guard lock(mutex_);
    for (const std::size_t kept = bytes_ - std::min(bytes, bytes_); bytes_ > kept;)
        drop(std::ranges::min_element(entries_, {},
                                      [](const auto& each) { return each.second.used_at; }));
}

std::size_t SegmentStore::bytes() const {
    std::lock_guard lock(mutex_);
    return bytes_;
}

// The background builds.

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
