#include "cluster/shards/shard_merge.h"

#include <algorithm>

#include "cluster/shards/group_directory.h"
#include "cluster/shards/shard_layout.h"
#include "common/bytes.h"

namespace aerolith {

namespace {

bool begins_user_keys(const std::vector<Shard>& shards, std::size_t at) {
    return at == 0 || shards[at].start == shards.front().end;
}

constexpr std::size_t kIdBytes = sizeof(std::uint32_t);

/// Returns whether `key` is in one of the indexes, or is the first key after it.
bool touches_index(std::string_view key, const std::set<std::uint32_t>& indexes) {
    if (key.size() < kIdBytes) return false;
    const auto index = load_big<std::uint32_t>(key.data());
    return indexes.contains(index) || (key.size() == kIdBytes && indexes.contains(index - 1));
}

}  // namespace

void merge_with_previous(std::vector<Shard>& shards, std::size_t at) {
    if (begins_user_keys(shards, at)) return;
    shards[at - 1].end = shards[at].end;
    shards.erase(shards.begin() + static_cast<std::ptrdiff_t>(at));
}

std::vector<std::string> inner_boundaries(const std::vector<Shard>& shards,
                                          std::string_view prefix) {
    std::vector<std::string> keys;
    for (const Shard& shard : shards) {
        if (shard.start.size() > prefix.size() && shard.start.starts_with(prefix))
            keys.push_back(shard.start);
    }
    return keys;
}

std::vector<std::string> colocated_boundaries(const std::vector<Shard>& shards,
                                              std::string_view key) {
    std::vector<std::string> keys{std::string(key)};
    const std::size_t at = shard_at(shards, key);
    if (begins_user_keys(shards, at) || !is_within_index(shards[at]) ||
        !is_within_index(shards[at - 1]))
        return keys;
    for (std::size_t i = 1; i < shards.size(); ++i) {
        if (i != at && is_colocated(shards[at], shards[i]) &&
            is_colocated(shards[at - 1], shards[i - 1]))
            keys.push_back(shards[i].start);
    }
    return keys;
}

std::vector<std::size_t> choose_merges(std::vector<std::uint64_t> weights, std::size_t count) {
    std::vector<std::size_t> positions, joined;
    for (std::size_t i = 0; i < weights.size(); ++i) positions.push_back(i);
    while (weights.size() > std::max<std::size_t>(count, 1)) {
        std::size_t lightest = 1;
        for (std::size_t i = 2; i < weights.size(); ++i) {
            if (weights[i - 1] + weights[i] < weights[lightest - 1] + weights[lightest])
                lightest = i;
        }
        const auto offset = static_cast<std::ptrdiff_t>(lightest);
        weights[lightest - 1] += weights[lightest];
        joined.push_back(positions[lightest]);
        weights.erase(weights.begin() + offset);
        positions.erase(positions.begin() + offset);
    }
    return joined;
}

std::vector<Shard> without_index(std::vector<Shard> shards, std::uint32_t index) {
    const bool has_commit_groups = shards.back().group != kSystemGroup;
    const std::uint64_t home = has_commit_groups ? kFirstCommitGroup : kSystemGroup;
    if (has_commit_groups) cut_after_index(shards, index);  // the following tables keep their group
    std::string prefix;
    append_big(prefix, index);
    std::size_t at = shard_at(shards, prefix);
    const auto kept = shards.begin() + static_cast<std::ptrdiff_t>(at);
    const auto end = std::find_if(kept + 1, shards.end(), [&](const Shard& shard) {
        return !shard.start.starts_with(prefix);
    });
    kept->end = std::prev(end)->end;
    shards.erase(kept + 1, end);
    if (shards[at].start != prefix) return shards;
    if (!begins_user_keys(shards, at) && !is_within_index(shards[at - 1]))
        merge_with_previous(shards, at--);
    else
        shards[at].group = home;
    // The boundary that marked the end of the index is no longer needed.
    if (at + 1 < shards.size() && shards[at].group == home && shards[at + 1].group == home &&
        !is_within_index(shards[at + 1]))
        merge_with_previous(shards, at + 1);
    return shards;
}

std::vector<Shard> without_abandoned_shards(std::vector<Shard> shards,
                                            const std::set<std::uint32_t>& dropped,
                                            const std::set<std::uint32_t>& live) {
    const auto first_index = [](const Shard& shard) {
        return load_big<std::uint32_t>(shard.start.data());
    };
    const auto is_abandoned = [&](const Shard& shard) {
        if (has_no_keys(shard) || !touches_index(shard.start, dropped) ||
            !touches_index(shard.end, dropped))
            return false;
        // The balancer would cut off such a shard again.
        if (shard.is_automatic && !dropped.contains(first_index(shard))) return false;
        const auto next = live.lower_bound(first_index(shard));
        return next == live.end() || keys_of_index(*next).start >= shard.end;
    };
    const auto is_dedicated = [&](const Shard& shard) {
        return is_within_index(shard) && !dropped.contains(first_index(shard)) &&
               (live.contains(first_index(shard)) || shard.start.size() > kIdBytes ||
                shard.end.size() > kIdBytes);
    };
    std::vector<Shard> kept;
    bool follows_abandoned = false;
    for (Shard& shard : shards) {
        const bool abandoned = is_abandoned(shard);
        const bool may_merge =
            !kept.empty() && shard.start != kept.front().end && !is_dedicated(kept.back());
        if (may_merge &&
            (abandoned || (follows_abandoned && shard.start.size() == kIdBytes &&
                           shard.group == kept.back().group && !is_dedicated(shard)))) {
            kept.back().end = std::move(shard.end);
        } else {
            if (abandoned) shard.group = kFirstCommitGroup;
            kept.push_back(std::move(shard));
        }
        follows_abandoned = abandoned;
    }
    return kept;
}

void cut_after_index(std::vector<Shard>& shards, std::uint32_t index) {
    const KeySpan keys = keys_of_index(index);
    const std::size_t at = shard_at(shards, keys.end);
    if (!keys.contains(shards[at].start)) return;
    const ShardId id{std::ranges::max(shards, {}, &Shard::id).id.value + 1};
    Shard rest{id, shards[at].group, keys.end, std::exchange(shards[at].end, keys.end), true};
    shards.insert(shards.begin() + static_cast<std::ptrdiff_t>(at) + 1, std::move(rest));
}

}  // namespace aerolith
