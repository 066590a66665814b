#include "storage/segments/segment_store.h"

#include "common/memory_pin.h"
#include "common/node_owned.h"
#include "common/process_memory.h"
#include "storage/encoding/fields.h"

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

bool outgrows(Delta::Size delta, std::size_t rows, std::size_t rows_per_change,
              const SegmentSizes& sizes) {
    return delta.changes * rows_per_change > std::max(rows, sizes.rows / 4) ||
           delta.bytes * rows_per_change > sizes.bytes;
}

bool serves(const Segment& segment, const SegmentRequest& request) {
    return *segment.shape == *request.shape && segment.built.covers(request.columns);
}

/// Returns the locations of the parts that `next` shares with `old`.
SegmentExtents shared_extents(const StoredSegment& old, const Segment& next) {
    SegmentExtents shared;
    if (!old.extents) return shared;
    if (next.digest == old.segment->digest && next.digest != 0) return *old.extents;
    if (next.keys != old.segment->keys) return shared;
    shared = *old.extents;
    for (std::size_t i = 0; i < next.columns.size(); ++i)
        if (next.columns[i] != old.segment->columns[i]) shared.columns[i] = {};
    return shared;
}

}  // namespace

Status SegmentStore::enable(SegmentOptions options, Clock& clock, std::function<void()> wake) {
    const std::lock_guard lock(mutex_);
    options_ = std::move(options);
    clock_ = &clock;
    wake_ = std::move(wake);
    files_ = TRY(cache_.open());
    knows_manifest_ = true;
    return {};
}

Status SegmentStore::Write::begin(bool is_direct) {
    const std::lock_guard lock(store_.mutex_);
    SegmentCache& cache = store_.cache_;
    store_.writes_.push_back(this);
    if (changes_.empty() && spans_.empty()) return {};
    // A tool that changes the store of a stopped server does not enable segments.
    if (!store_.knows_manifest_) TRY(cache.manifest().clear());
    store_.knows_manifest_ = true;
    if (!cache.entries().empty())
        for (const RowChange& change : changes_)
            if (Entry* entry = cache.find(change.key)) TRY(cache.unlist(*entry));
    for (const KeySpan& span : spans_) TRY(cache.unlist_overlapping(span));
    return is_direct ? cache.manifest().flush_removals() : Status();
}

SegmentStore::Write::~Write() {
    const std::lock_guard lock(store_.mutex_);
    std::erase(store_.writes_, this);
}

bool SegmentStore::Write::touches(const KeySpan& span) const {
    return std::ranges::any_of(changes_,
                               [&](const RowChange& each) { return span.contains(each.key); }) ||
           std::ranges::any_of(spans_,
                               [&](const KeySpan& each) { return spans_overlap(span, each); });
}

Status SegmentStore::list_in_manifest(Entry& entry) {
    if (entry.is_listed || !entry.extents || std::ranges::any_of(writes_, [&](const Write* write) {
            return write->touches(entry.segment->span);
        }))
        return {};
    SegmentExtent changes;
    if (entry.delta->size().changes > 0) {
        changes =
            TRY(SegmentFileWriter(options_, ++files_).add(encode_fields(entry.delta->list())));
        changes.file->keep();
    }
    entry.is_listed = true;
    return cache_.manifest().add(entry, changes);
}

void SegmentStore::store_deltas() {
    const std::lock_guard lock(mutex_);
    for (auto& [start, entry] : cache_.entries())
        if (!list_in_manifest(entry).ok()) return;
}

void SegmentStore::note(std::span<const RowChange> changes) {
    for (const RowChange& change : changes) {
        std::lock_guard lock(mutex_);
        if (cache_.entries().empty() && builds_.empty()) return;
        auto takes = [&, &sizes = options_.sizes](Delta& delta, std::size_t rows) {
            return change.row.size() < sizes.bytes &&
                   !outgrows(delta.add(change), rows, kRowsPerChangeDropped, sizes);
        };
        for (Build& build : builds_) {
            if (build.delta && build.span.contains(change.key) &&
                !takes(*build.delta, options_.sizes.rows))
                build.delta = nullptr;
        }
        const Entry* entry = cache_.find(change.key);
        if (entry && !takes(*entry->delta, entry->segment->rows()))
            cache_.drop(cache_.first_ending_after(change.key));
    }
}

void SegmentStore::invalidate_rows(const KeySpan& span) {
    std::lock_guard lock(mutex_);
    cache_.drop_overlapping(span);
    for (Build& build : builds_)
        if (spans_overlap(build.span, span)) build.delta = nullptr;
    const auto gone = std::erase_if(build_requests_, [&](const auto& pending_build) {
        return spans_overlap(pending_build.second.span, span);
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
    Entry* entry = cache_.find(span.start);
    if (entry && *entry->segment->shape != *request.shape) {
        cache_.drop(cache_.first_ending_after(span.start));
        entry = nullptr;
    }
    if (!entry || !serves(*entry->segment, request)) {
        KeySpan lacking = entry ? entry->segment->span : span;
        const auto next = cache_.first_ending_after(span.start);
        if (!entry && next != cache_.entries().end()) lacking.end = std::min(span.end, next->first);
        entry = use == SegmentUse::kOn && build(lock, lacking, request) ? cache_.find(span.start)
                                                                        : nullptr;
        if (!entry) return {{span.start, std::min(span.end, lacking.end)}};
    }
    SegmentPiece piece{{span.start, std::min(span.end, entry->segment->span.end)}};
    if (at < entry->segment->newest) return piece;
    entry->used_at = clock_->monotonic_nanos();
    ++entry->scans;
    if (needs_rebuild(*entry) &&
        add_build_request(request, entry->segment->span, kRowsWorthBuilding))
        wake_();
    const Entry read = *entry;
    if (SegmentPtr loaded = load(lock, read, request, piece.span))
        piece.cursor.emplace(pin_shared(loaded, loaded.get(), loaded->memory()), read.delta,
                             piece.span, at, request.columns);
    return piece;
}

std::int64_t SegmentStore::idle_since() const {
    return clock_->monotonic_nanos() - kIdleNanos;
}

SegmentPtr SegmentStore::load(std::unique_lock<std::mutex>& lock, const Entry& entry,
                              const SegmentRequest& request, const KeySpan& span) {
    SegmentPtr segment = entry.segment;
    const bool is_whole = span.start == segment->span.start && span.end == segment->span.end;
    const bool with_keys = request.reads_keys || !is_whole || entry.delta->size().changes > 0;
    if (segment->is_loaded(request.columns, with_keys)) return lock.unlock(), segment;
    const bool is_cached =
        options_.files_every == 0 && !process_memory::is_short() &&
        cache_.make_memory(entry.extents->missing_bytes(*segment, request.columns, with_keys),
                           idle_since());
    lock.unlock();
    if (!is_cached && !request.reads_files) return nullptr;
    std::optional<NodeOwned> of_node;
    if (is_cached) of_node.emplace();
    Result<SegmentPtr> loaded = entry.extents->load(*segment, {}, with_keys);
    if (loaded.ok() && !is_whole && !is_cached) {
        const SegmentKeys& keys = *(*loaded)->keys;
        if ((keys.find(span.end).row - keys.find(span.start).row) * kLoadedRowsPerWanted <
            keys.rows())
            return nullptr;
    }
    if (loaded.ok()) loaded = entry.extents->load(**loaded, request.columns, with_keys);
    if (!loaded.ok()) options_.report(loaded.error());
    const std::lock_guard again(mutex_);
    Entry* const current = cache_.find(span.start);
    if (loaded.ok()) {
        if (is_cached && current && current->segment == segment)
            cache_.replace_parts(*current, *loaded);
        return *std::move(loaded);
    }
    if (current && current->extents == entry.extents)
        cache_.drop(cache_.first_ending_after(span.start));
    if (add_build_request(request, segment->span, kRowsWorthBuilding)) wake_();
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
    const ColumnMask earlier = pending_build.request.columns;
    pending_build.request = request;
    pending_build.request.columns.add(earlier);
    pending_build.span = {std::min(pending_build.span.start, span.start),
                          std::max(pending_build.span.end, span.end)};
    pending_build.rows += rows;
    return pending_build.rows >= kRowsWorthBuilding;
}

SegmentStore::Residence SegmentStore::make_room(std::size_t replaced_bytes) {
    const std::size_t needed = (builds_.size() + 1) * options_.sizes.bytes;
    // Full caches keep a busy node short of memory, so a segment must still be able to go to a file.
    const bool is_short = process_memory::is_short();
    if (is_short && !process_memory::has_room_for(2 * needed)) return {};
    const std::size_t turn = options_.files_every > 0 ? ++begun_ % options_.files_every : 0;
    Residence home;
    home.in_file =
        turn == 0 && options_.uses_files() && cache_.make_disk_space(needed, idle_since());
    home.in_memory = !is_short && !(home.in_file && options_.files_every > 0) &&
                     cache_.make_memory(needed - std::min(needed, replaced_bytes), idle_since());
    if (turn == 1 || cache_.bytes() + needed > options_.memory_bytes / 2)
        home.texts = StringCompression::kCompressed;
    return home;
}

Result<StoredSegment> SegmentStore::make_segment(const StoredSegment& old, const KeySpan& span,
                                                 const SegmentRequest& request, Residence home) {
    const NodeOwned of_node;
    SegmentPtr segment;
    ColumnMask wanted = request.columns;
    if (old.segment) wanted.add(old.segment->built);
    if (old.segment && serves(*old.segment, request) && old.segment->keys->has_keys())
        segment = old.segment->updated(old.delta->changes(*old.segment)->all);
    // A segment that has no files needs the columns of the old one in memory.
    const bool shares = old.segment && (home.in_file || !old.extents);
    if (!segment)
        segment = TRY(Segment::build(rows_, span, request.shape, wanted, options_.sizes, home.texts,
                                     shares ? old.segment.get() : nullptr));
    if (!home.in_file) return StoredSegment{std::move(segment)};
    auto extents = std::make_shared<SegmentExtents>(shared_extents(old, *segment));
    SegmentFileWriter writer(options_, ++files_);
    TRY(extents->store(*segment, writer));
    return StoredSegment{home.in_memory ? std::move(segment) : segment->outline(),
                         std::move(extents)};
}

SegmentPtr SegmentStore::build(std::unique_lock<std::mutex>& lock, const KeySpan& span,
                               const SegmentRequest& request) {
    const Entry* replaced = cache_.find(span.start);
    StoredSegment old;
    if (replaced && *replaced->segment->shape == *request.shape) old = *replaced;
    const Residence home = make_room(old.segment ? old.segment->memory() : 0);
    if (!home.in_memory && !home.in_file) return nullptr;
    // A segment that was evicted just now misses the writes from here on.
    if (!cache_.find(span.start)) old = {};
    const auto build = builds_.insert(builds_.end(), {span, std::make_shared<Delta>()});
    lock.unlock();
    // Errors are ignored: a corrupt row is reported by the scan that reads it, and a disk error by writers.
    Result<StoredSegment> made = make_segment(old, span, request, home);
    lock.lock();
    std::shared_ptr<Delta> delta = std::move(build->delta);
    builds_.erase(build);
    if (!made.ok() || !delta) return nullptr;
    made->delta = std::move(delta);
    Entry& entry = cache_.insert({std::move(*made), clock_->monotonic_nanos()});
    if (entry.delta->size().changes == 0) (void)list_in_manifest(entry);
    has_unflushed_columns_ |= entry.is_listed && !(old.segment && serves(*old.segment, request));
    return entry.segment;
}

std::vector<SegmentStore::Line> SegmentStore::list() const {
    std::lock_guard lock(mutex_);
    std::vector<Line> lines;
    for (const auto& [start, entry] : cache_.entries()) {
        const Delta::Size delta = entry.delta->size();
        lines.push_back({entry.segment->span, entry.segment->rows(),
                         entry.segment->memory() + delta.bytes,
                         entry.extents ? entry.extents->stored_bytes() : 0, delta.changes,
                         entry.scans, entry.segment->built});
    }
    return lines;
}

void SegmentStore::evict_lru(std::size_t bytes) {
    const std::lock_guard lock(mutex_);
    cache_.evict(bytes);
}

std::size_t SegmentStore::bytes() const {
    std::lock_guard lock(mutex_);
    return cache_.bytes();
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

KeySpan SegmentStore::next_span(const BuildRequest& pending_build, bool& replaces) {
    KeySpan span{pending_build.span.start, pending_build.request.table.end};
    auto is_good = [&](const Entry& entry) {
        return serves(*entry.segment, pending_build.request) && !needs_rebuild(entry);
    };
    const auto end = cache_.entries().end();
    auto next = cache_.first_ending_after(span.start);
    for (; next != end && next->first <= span.start && is_good(next->second); ++next)
        span.start = next->second.segment->span.end;
    const bool exists = next != end && next->first <= span.start;
    // Adding columns is a job, like the first build.
    replaces = exists && serves(*next->second.segment, pending_build.request);
    if (exists) span.start = next++->first;
    if (next != end) span.end = std::min(span.end, next->first);
    return span;
}

bool SegmentStore::build_next() {
    std::unique_lock lock(mutex_);
    if (const std::unique_ptr<SegmentJob> ended = take_ended_job()) {
        lock.unlock();
        ended->finish();
        return true;
    }
    const auto job_of = [&](const std::string& table) {
        return jobs_.contains(table) ? jobs_.at(table).get() : nullptr;
    };
    const auto found = std::ranges::find_if(build_requests_, [&](const auto& pending_build) {
        const SegmentJob* job = job_of(pending_build.first);
        return pending_build.second.rows >= kRowsWorthBuilding &&
               !(job && job->state() == JobState::kPaused);
    });
    if (found == build_requests_.end()) {
        const bool flushes = std::exchange(has_unflushed_columns_, false);
        lock.unlock();
        // Without writes, nothing else would make the manifest durable before a crash.
        if (flushes) (void)rows_.flush();
        return false;
    }
    SegmentJob* job = job_of(found->first);
    const BuildRequest pending_build = std::move(build_requests_.extract(found).mapped());
    bool replaces = false;
    const KeySpan span = next_span(pending_build, replaces);
    if (span.start >= pending_build.span.end) return true;
    const SegmentPtr built = build(lock, span, pending_build.request);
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
