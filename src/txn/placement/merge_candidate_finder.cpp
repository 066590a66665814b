#include "txn/placement/merge_candidate_finder.h"

namespace aerolith {

std::optional<std::string> MergeCandidateFinder::find(
    const std::vector<Shard>& shards, const std::function<bool(const std::string& key)>& small,
    std::int64_t now) {
    std::map<std::string, std::int64_t> since;
    std::optional<std::string> found;
    for (const Shard& shard : shards) {
        if (!shard.is_automatic || !small(shard.start)) continue;
        const auto known = since_.find(shard.start);
        const std::int64_t first = known == since_.end() ? now : known->second;
        since.emplace(shard.start, first);
        if (!found && now - first >= kTimeoutNanos) found = shard.start;
    }
    since_ = std::move(since);
    return found;
}

}  // namespace aerolith
