#include "storage/mvcc/garbage_collector.h"

#include <algorithm>
#include <set>

#include "storage/cache/index_summary.h"
#include "storage/mvcc/clone_store.h"

namespace aerolith {

void GarbageCollector::note_unflushed(Timestamp expiry) {
    std::uint64_t known = unflushed_expiry_.load(std::memory_order_relaxed);
    while (expiry.value < known && !unflushed_expiry_.compare_exchange_weak(known, expiry.value)) {
    }
}

// The files do not tell which of their expired entries a clone needs. The index is compacted again once their number has
// doubled, or its shares have changed.
Result<std::vector<FileSummary>> GarbageCollector::summarize(Family family) {
    std::vector<FileSummary> files = TRY(engine_.summarize_files(family));
    const std::lock_guard lock(kept_mutex_);
    std::erase_if(kept_, [this](const auto& each) {
        return engine_.shares().digest_of(each.first.second) != each.second.readers;
    });
    std::map<std::uint32_t, std::uint64_t> expired;
    for (const FileSummary& file : files)
        for (const FileSummary::Index& index : file.indexes)
            if (kept_.contains({family, index.index}))
                expired[index.index] +=
                    index.newest_garbage <= horizon_of_(index.index).value ? index.garbage : 0;
    for (FileSummary& file : files) {
        for (FileSummary::Index& index : file.indexes) {
            const auto found = expired.find(index.index);
            if (found == expired.end()) continue;
            std::optional<std::uint64_t>& kept = kept_.at({family, index.index}).entries;
            if (!kept) kept = found->second;
            if (found->second <= 2 * *kept) index.garbage = 0;
        }
    }
    return files;
}

Result<std::vector<GarbageRange>> GarbageCollector::plan(std::span<const std::string> prefixes) {
    std::vector<GarbageRange> ranges;
    for (const Family family : {Family::kRows, Family::kHistory})
        std::ranges::move(plan_garbage_collection(family, TRY(summarize(family)), horizon_of_),
                          std::back_inserter(ranges));
    // Large values in the state family are chunks of large commits. They are stored in blob files, which are only
    // removed when their tombstones are compacted. That is cheap, because blobs are not rewritten.
    if (const std::uint64_t blob_bytes = engine_.statistics().blob_file_bytes; blob_bytes > 0) {
        const auto has_tombstones = [](const FileSummary& file) {
            return !file.erased.empty() ||
                   std::ranges::any_of(file.indexes, &FileSummary::Index::garbage);
        };
        if (std::ranges::any_of(TRY(engine_.summarize_files(Family::kState)), has_tombstones))
            ranges.push_back({Family::kState, {}, blob_bytes});
    }
    std::erase_if(ranges, [&](const GarbageRange& range) {
        const auto overlaps = [&](const std::string& prefix) {
            return range.span.start < prefix_end(prefix) && prefix < range.span.end;
        };
        return !prefixes.empty() && std::ranges::none_of(prefixes, overlaps);
    });
    std::ranges::stable_sort(ranges, std::greater(), &GarbageRange::freed_bytes);
    return ranges;
}

Result<std::size_t> GarbageCollector::collect(std::span<const std::string> prefixes,
                                              std::size_t max_ranges,
                                              std::atomic<bool>* cancelled) {
    // No index has this id, so its horizon is the general one.
    constexpr std::uint32_t kAnyIndex = UINT32_MAX;
    if (unflushed_expiry_.load() <= horizon_of_(kAnyIndex).value ||
        engine_.has_unflushed_changes()) {
        const Timestamp expiry{unflushed_expiry_.exchange(UINT64_MAX)};
        if (Status flushed = engine_.flush(); !flushed.ok()) {
            note_unflushed(expiry);
            return flushed.take_error();
        }
    }
    // A compaction cleans whole files, so the plan changes with each. An open iterator can keep garbage
    // alive, so no range is tried twice.
    std::set<std::pair<Family, std::string>> tried;
    while (tried.size() < max_ranges && !(cancelled && cancelled->load())) {
        const std::vector<GarbageRange> ranges = TRY(plan(prefixes));
        const auto next = std::ranges::find_if(ranges, [&](const GarbageRange& range) {
            return tried.emplace(range.family, range.span.start).second;
        });
        if (next == ranges.end()) break;
        const std::uint32_t index = index_of_key(next->span.start);
        const std::uint64_t readers = engine_.shares().digest_of(index);
        TRY(engine_.compact(next->family, next->span.start, next->span.end, cancelled));
        if (readers == 0 || (cancelled && cancelled->load())) continue;
        const std::lock_guard lock(kept_mutex_);
        kept_[{next->family, index}] = {readers, {}};
    }
    return tried.size();
}

}  // namespace aerolith
