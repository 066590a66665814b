#include "storage/mvcc/garbage_plan.h"

#include <algorithm>
#include <map>

#include "storage/cache/index_summary.h"

namespace aerolith {
namespace {

/// A compaction may rewrite this many times the bytes that it frees.
constexpr std::uint64_t kMaxRewritePerFreed = 10;
/// This many tombstones slow down scans, however little space they take.
constexpr std::uint64_t kManyTombstones = 1000, kManyErasedRanges = 100;

struct IndexInFile {
    const FileSummary* file;
    const FileSummary::Index* index;
};
using FilesByIndex = std::map<std::uint32_t, std::vector<IndexInFile>>;

struct GarbageCandidate {
    GarbageRange range;
    bool pays_alone = false;
};

bool spans_overlap(const KeySpan& one, const KeySpan& other) {
    return (other.end.empty() || one.start < other.end) &&
           (one.end.empty() || other.start < one.end);
}

void widen_span(std::optional<KeySpan>& hull, const KeySpan& span) {
    if (!hull) hull = span;
    hull->start = std::min(hull->start, span.start);
    if (!hull->end.empty()) hull->end = span.end.empty() ? "" : std::max(hull->end, span.end);
}

std::optional<GarbageCandidate> expired_versions(Family family, std::span<const IndexInFile> files,
                                                 Timestamp horizon) {
    std::optional<KeySpan> hull;
    std::uint64_t garbage = 0, freed = 0;
    for (const auto& [file, index] : files) {
        if (index->garbage == 0 || index->newest_garbage > horizon.value) continue;
        widen_span(hull, index->garbage_keys);
        garbage += index->garbage;
        freed += index->bytes;
    }
    if (!hull) return std::nullopt;
    std::uint64_t entries = 0, bytes = 0, rewritten = 0;
    for (const auto& [file, index] : files) {
        if (!spans_overlap(index->keys, *hull)) continue;
        entries += index->entries;
        bytes += index->bytes;
        rewritten += file->bytes;
    }
    if (family == Family::kRows) {
        // Compacting a tombstone also removes the row that it shadows.
        const double share =
            std::min(1.0, 2.0 * static_cast<double>(garbage) / static_cast<double>(entries + 1));
        freed = static_cast<std::uint64_t>(share * static_cast<double>(bytes));
    }
    if (freed * kMaxRewritePerFreed < bytes) return std::nullopt;
    return GarbageCandidate{{family, std::move(*hull), freed},
                            freed * kMaxRewritePerFreed >= rewritten ||
                                (family == Family::kRows && garbage >= kManyTombstones)};
}

GarbageCandidate erased_range(Family family, const KeySpan& span, const FilesByIndex& by_index) {
    std::uint64_t freed = 0, rewritten = 0;
    for (auto next = by_index.lower_bound(index_of_key(span.start));
         next != by_index.end() && next->first <= index_of_key(span.end); ++next) {
        for (const auto& [file, index] : next->second) {
            if (!spans_overlap(index->keys, span)) continue;
            freed += index->bytes;
            rewritten += file->bytes;
        }
    }
    return {{family, span, freed}, freed > 0 && freed * kMaxRewritePerFreed >= rewritten};
}

}  // namespace

std::vector<GarbageRange> plan_garbage_collection(Family family,
                                                  const std::vector<FileSummary>& files,
                                                  const HorizonOf& horizon_of) {
    FilesByIndex by_index;
    std::uint64_t total = 0;
    for (const FileSummary& file : files) {
        total += file.bytes;
        for (const FileSummary::Index& index : file.indexes)
            by_index[index.index].push_back({&file, &index});
    }
    std::vector<GarbageCandidate> candidates;
    for (const FileSummary& file : files)
        for (const KeySpan& span : file.erased)
            candidates.push_back(erased_range(family, span, by_index));
    if (candidates.size() >= kManyErasedRanges)
        for (GarbageCandidate& candidate : candidates) candidate.pays_alone = true;
    for (const auto& [index, in_files] : by_index)
        if (auto candidate = expired_versions(family, in_files, horizon_of(index)))
            candidates.push_back(std::move(*candidate));

    // Small tables share files. Compaction may be worthwhile for all of them together even if it is for none alone.
    std::uint64_t freed = 0;
    for (const GarbageCandidate& candidate : candidates) freed += candidate.range.freed_bytes;
    const bool pay_together = freed * kMaxRewritePerFreed >= total;
    std::vector<GarbageRange> plan;
    for (GarbageCandidate& candidate : candidates)
        if (candidate.pays_alone || (pay_together && candidate.range.freed_bytes > 0))
            plan.push_back(std::move(candidate.range));
    std::ranges::stable_sort(plan, std::greater(), &GarbageRange::freed_bytes);
    return plan;
}

}  // namespace aerolith
