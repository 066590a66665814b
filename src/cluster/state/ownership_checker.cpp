#include "cluster/state/ownership_checker.h"

namespace aerolith {

static bool covers_all(const SpanSet& outer, const SpanSet& inner) {
    return std::ranges::all_of(inner, [&](const KeySpan& span) { return outer.covers(span); });
}

static bool is_valid_version(const SpanVersions::Version& version) {
    const std::size_t suffix = version.is_history ? sizeof(Timestamp) : 0;
    return version.key.size() >= sizeof(std::uint32_t) + suffix &&
           version.stored.size() >= VersionHead::kBytes;
}

Result<bool> is_valid_ownership_change(MvccStore& store, std::uint64_t group,
                                       const ChangeOwnership& change) {
    // Far above an honest handover. An entry could otherwise name one chunk until the memory is full.
    constexpr std::size_t kMaxStagedBytes = 512u << 20;
    const auto& [next, adopted, erased] = change;
    const SpanSet data = span_set_of(data_keys());
    if (!covers_all(data, next.held()) || !covers_all(data, erased) ||
        !covers_all(next.owned, adopted.keys) ||
        (next.outgoing && (next.recipient < kFirstCommitGroup || next.recipient == group)))
        return false;
    const HandoverClock clock = TRY(GroupOwnership::read(store, group)).clock;
    for (std::uint64_t each = 0; each < clock.counts.size(); ++each)
        if (next.clock.of(each) < clock.of(each)) return false;
    if (adopted.chunks.empty()) return std::ranges::all_of(adopted.versions, is_valid_version);
    // The entry erases all records with the prefix.
    if (!adopted.chunk_prefix.starts_with(SpanVersions::kChunkRecord)) return false;
    const auto versions = TRY(adopted.read_chunks(store, group, kMaxStagedBytes));
    return versions && std::ranges::all_of(*versions, is_valid_version);
}

}  // namespace aerolith
