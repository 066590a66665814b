#include "storage/segments/segment_cache.h"

#include "common/number_spelling.h"
#include "storage/segments/segment_job.h"

namespace aerolith {

SegmentCache::~SegmentCache() {
    for (const auto& [start, entry] : entries_) {
        if (!entry.is_listed) continue;
        entry.extents->keys.file->keep();
        for (const SegmentExtent& column : entry.extents->columns)
            if (column.file) column.file->keep();
    }
}

Result<std::uint64_t> SegmentCache::open() {
    std::set<std::uint64_t> files;
    for (StoredSegment& stored : TRY(manifest_.load(files))) {
        const bool is_listed = stored.delta->size().changes == 0;
        insert({std::move(stored), INT64_MIN, 0, is_listed});
    }
    if (!options_.disk) return 0;
    for (const std::string& name : TRY(options_.disk->list(options_.directory)))
        if (!SegmentJob::owns_file(name) && !files.contains(number_or_zero<std::uint64_t>(name)))
            TRY(options_.disk->remove(options_.directory + "/" + name));
    // A file number is about to be used again, so no record that names it may survive a crash.
    TRY(manifest_.flush_removals());
    make_disk_space(0, INT64_MAX);
    return files.empty() ? 0 : *files.rbegin();
}

SegmentCache::Iterator SegmentCache::first_ending_after(std::string_view key) {
    const auto next = entries_.upper_bound(key);
    if (next == entries_.begin()) return next;
    return key < std::prev(next)->second.segment->span.end ? std::prev(next) : next;
}

SegmentCache::Entry* SegmentCache::find(std::string_view key) {
    const auto found = first_ending_after(key);
    return found != entries_.end() && found->first <= key ? &found->second : nullptr;
}

SegmentCache::Entry& SegmentCache::insert(Entry entry) {
    drop_overlapping(entry.segment->span);
    bytes_ += entry.segment->memory();
    if (entry.extents) disk_bytes_ += entry.extents->stored_bytes();
    Entry& placed = entries_[entry.segment->span.start];
    return placed = std::move(entry);
}

SegmentCache::Iterator SegmentCache::drop(Iterator entry) {
    // The store accepts no later write if this one fails.
    (void)unlist(entry->second);
    bytes_ -= entry->second.segment->memory();
    if (entry->second.extents) disk_bytes_ -= entry->second.extents->stored_bytes();
    return entries_.erase(entry);
}

void SegmentCache::drop_overlapping(const KeySpan& span) {
    auto entry = first_ending_after(span.start);
    while (entry != entries_.end() && spans_overlap(entry->second.segment->span, span))
        entry = drop(entry);
}

Status SegmentCache::unlist(Entry& entry) {
    if (entry.is_listed) TRY(manifest_.remove(entry.segment->span.start));
    entry.is_listed = false;
    return {};
}

Status SegmentCache::unlist_overlapping(const KeySpan& span) {
    for (auto entry = first_ending_after(span.start);
         entry != entries_.end() && spans_overlap(entry->second.segment->span, span); ++entry)
        TRY(unlist(entry->second));
    return {};
}

void SegmentCache::replace_parts(Entry& entry, SegmentPtr segment) {
    bytes_ = bytes_ - entry.segment->memory() + segment->memory();
    entry.segment = std::move(segment);
}

SegmentCache::Iterator SegmentCache::oldest(std::int64_t idle_since,
                                            bool (*is_candidate)(const Entry&)) {
    auto found = entries_.end();
    for (auto entry = entries_.begin(); entry != entries_.end(); ++entry) {
        if (entry->second.used_at >= idle_since || !is_candidate(entry->second)) continue;
        idle_since = entry->second.used_at;
        found = entry;
    }
    return found;
}

bool SegmentCache::evict_one(std::int64_t idle_since) {
    const auto victim = oldest(idle_since, [](const Entry& entry) {
        const Segment& segment = *entry.segment;
        return segment.keys->has_keys() ||
               std::ranges::any_of(segment.columns, [](const SegmentColumnPtr& column) {
                   return column != nullptr;
               });
    });
    if (victim == entries_.end()) return false;
    if (victim->second.extents)
        replace_parts(victim->second, victim->second.segment->outline());
    else
        drop(victim);
    return true;
}

bool SegmentCache::make_memory(std::size_t bytes, std::int64_t idle_since) {
    while (bytes_ + bytes > options_.memory_bytes)
        if (!evict_one(idle_since)) return false;
    return true;
}

bool SegmentCache::make_disk_space(std::size_t bytes, std::int64_t idle_since) {
    while (disk_bytes_ + bytes > options_.disk_bytes) {
        const auto victim =
            oldest(idle_since, [](const Entry& entry) { return entry.extents != nullptr; });
        if (victim == entries_.end()) return false;
        drop(victim);
    }
    return true;
}

void SegmentCache::evict(std::size_t bytes) {
    const std::size_t kept = bytes_ - std::min(bytes, bytes_);
    while (bytes_ > kept && evict_one(INT64_MAX)) {
    }
}

}  // namespace aerolith
