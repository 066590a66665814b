#include "cluster/shards/group_balance.h"

#include <algorithm>

#include "cluster/shards/shard_merge.h"
#include "common/bytes.h"
#include "storage/mvcc/ledger_keys.h"

namespace aerolith {

static void add_range_load(RangeLoad& total, const RangeLoad& load) {
    total.bytes += load.bytes;
    total.writes += load.writes;
}

std::optional<std::vector<Shard>> GroupBalance::rebalanced() const {
    if (auto shards = rebalanced_by(&RangeLoad::writes, limits_.writes)) return shards;
    return rebalanced_by(&RangeLoad::bytes, 2 * limits_.bytes);
}

std::optional<std::vector<Shard>> GroupBalance::rebalanced_by(Measure measure,
                                                              std::uint64_t min_gap) const {
    if (min_gap == 0) return std::nullopt;
    std::map<std::uint64_t, RangeLoad> totals;
    for (std::size_t i = 0; i < loads_.size(); ++i)
        add_range_load(totals[assignment_.slices()[i].group], loads_[i]);
    const auto total_of = [&](std::uint64_t group) { return totals[group].*measure; };

    const ShardAssignment::Unit* best = nullptr;
    std::uint64_t best_share = 0, best_target = 0;
    for (const ShardAssignment::Unit& unit : assignment_.units()) {
        RangeLoad load;
        for (const std::size_t i : unit) add_range_load(load, loads_[i]);
        if (load.*measure <= best_share) continue;
        const ShardAssignment::Slice& first = assignment_.first_of(unit);
        const std::vector<std::uint64_t> pool =
            assignment_.directory().live_pool(first.rule.policy);
        if (pool.empty() || assignment_.directory().is_down(first.group)) continue;
        const std::uint64_t target = std::ranges::min(pool, {}, total_of);
        if (total_of(first.group) < total_of(target) + std::max(min_gap, 2 * (load.*measure)))
            continue;
        const auto would_unbalance_writes = [&](std::uint64_t group) {
            return totals[target].writes + (group == first.group ? 2 : 1) * load.writes >=
                   totals[group].writes + limits_.writes;
        };
        if (measure == &RangeLoad::bytes && load.writes > 0 &&
            std::ranges::any_of(pool, would_unbalance_writes))
            continue;
        best = &unit;
        best_share = load.*measure;
        best_target = target;
    }
    if (!best) return std::nullopt;
    ShardAssignment changed = assignment_;
    changed.move(*best, best_target);
    return changed.shards();
}

std::size_t GroupBalance::slice_from(const std::string& key) const {
    const auto& slices = assignment_.slices();
    const auto precedes = [&](const ShardAssignment::Slice& slice) {
        return slice.keys.start < key;
    };
    return static_cast<std::size_t>(std::ranges::partition_point(slices, precedes) -
                                    slices.begin());
}

bool GroupBalance::is_small(const KeySpan& span) const {
    constexpr std::uint64_t kFraction = 4;
    RangeLoad total;
    for (std::size_t i = slice_from(span.start), end = slice_from(span.end); i < end; ++i) {
        if (assignment_.directory().is_down(assignment_.slices()[i].group)) return false;
        add_range_load(total, loads_[i]);
    }
    return total.bytes < limits_.bytes / kFraction && total.writes <= limits_.writes / kFraction;
}

std::vector<std::string> GroupBalance::mergeable_boundaries(const std::string& key) const {
    const bool is_inner = key.size() > sizeof(std::uint32_t) && !is_ledger_block_key(key);
    std::vector<std::string> keys{key};
    if (is_inner) {
        const auto starts_at_key = [&](std::size_t i) {
            return assignment_.slices()[i].keys.start == key;
        };
        for (const ShardAssignment::Unit& unit : assignment_.units()) {
            if (std::ranges::none_of(unit, starts_at_key)) continue;
            keys.clear();
            for (const std::size_t i : unit) keys.push_back(assignment_.slices()[i].keys.start);
        }
    }
    for (const std::string& each : keys) {
        const std::size_t at = shard_at(shards_, each);
        const Shard &left = shards_[at - 1], &right = shards_[at];
        if (!right.is_automatic || has_no_keys(left) || (!is_inner && left.group != right.group) ||
            !is_small({left.start, rows_of(right).end}))
            return {};
    }
    return keys;
}

std::vector<Shard> merged_in_groups(std::vector<Shard> shards, const std::string& key) {
    const std::size_t at = shard_at(shards, key);
    if (shards[at].group != shards[at - 1].group)
        cut_after_index(shards, load_big<std::uint32_t>(key.data()));
    merge_with_previous(shards, at);
    return shards;
}

}  // namespace aerolith
