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

GroupBalance::Totals GroupBalance::totals_by_group() const {
    Totals totals;
    for (std::size_t i = 0; i < loads_.size(); ++i)
        add_range_load(totals[assignment_.slices()[i].group], loads_[i]);
    return totals;
}

RangeLoad GroupBalance::load_of(const ShardAssignment::Unit& unit) const {
    RangeLoad load;
    for (const std::size_t i : unit) add_range_load(load, loads_[i]);
    return load;
}

std::vector<std::uint64_t> GroupBalance::pool_of(const ShardAssignment::Unit& unit) const {
    const ShardAssignment::Slice& first = assignment_.first_of(unit);
    if (assignment_.directory().is_down(first.group)) return {};
    return assignment_.directory().live_pool(first.rule.policy);
}

std::optional<std::vector<Shard>> GroupBalance::balanced_by_writes() const {
    if (limits_.writes == 0) return std::nullopt;
    Totals totals = totals_by_group();
    const auto writes_of = [&](std::uint64_t group) { return totals[group].writes; };
    const ShardAssignment::Unit* best = nullptr;
    std::uint64_t best_writes = 0, best_target = 0;
    for (const ShardAssignment::Unit& unit : assignment_.units()) {
        const std::uint64_t writes = load_of(unit).writes;
        if (writes <= best_writes) continue;
        const std::vector<std::uint64_t> pool = pool_of(unit);
        if (pool.empty()) continue;
        const std::uint64_t target = std::ranges::min(pool, {}, writes_of);
        if (writes_of(assignment_.first_of(unit).group) <
            writes_of(target) + std::max(limits_.writes, 2 * writes))
            continue;
        best = &unit;
        best_writes = writes;
        best_target = target;
    }
    if (!best) return std::nullopt;
    ShardAssignment changed = assignment_;
    changed.move(*best, best_target);
    return changed.shards();
}

// A fifth of the mean. A tiny database stays in one group, where its commits are cheapest.
std::uint64_t GroupBalance::tolerated_gap(const std::vector<std::uint64_t>& pool,
                                          Totals& totals) const {
    std::uint64_t bytes = 0;
    for (const std::uint64_t group : pool) bytes += totals[group].bytes;
    return std::max(bytes / pool.size() / 5, limits_.bytes / 512);
}

// The largest units go first, each to the smallest group (as in longest-processing-time scheduling).
std::optional<std::vector<Shard>> GroupBalance::balanced_by_size() const {
    // Splits and moves for writes wait until all keys have arrived.
    const std::uint64_t max_moved = 8 * limits_.bytes;
    Totals before = totals_by_group(), totals = before;
    std::vector<std::pair<RangeLoad, const ShardAssignment::Unit*>> units;
    for (const ShardAssignment::Unit& unit : assignment_.units())
        units.emplace_back(load_of(unit), &unit);
    std::ranges::stable_sort(units, std::greater(),
                             [](const auto& each) { return each.first.bytes; });

    ShardAssignment changed = assignment_;
    std::uint64_t moved = 0, shard_count = shards_.size();
    bool is_worthwhile = false;
    for (const auto& each : units) {
        const RangeLoad& load = each.first;
        if (load.bytes == 0 || moved >= max_moved) break;
        const std::vector<std::uint64_t> pool = pool_of(*each.second);
        if (pool.empty()) continue;
        const std::uint64_t source = assignment_.first_of(*each.second).group;
        const auto smallest = [&](Totals& of) {
            return std::ranges::min(pool, {}, [&](std::uint64_t group) { return of[group].bytes; });
        };
        const std::uint64_t tolerated = tolerated_gap(pool, before), target = smallest(totals);
        if (before[source].bytes <= before[smallest(before)].bytes + tolerated ||
            totals[source].bytes < totals[target].bytes + load.bytes * 3 / 2 + 1)
            continue;
        const auto would_unbalance_writes = [&](std::uint64_t group) {
            return totals[target].writes + (group == source ? 2 : 1) * load.writes >=
                   totals[group].writes + limits_.writes;
        };
        if (load.writes > 0 && std::ranges::any_of(pool, would_unbalance_writes)) continue;
        // Half of the shards remain for splits and placements.
        const auto boundaries =
            2 * std::ranges::count_if(*each.second, [&](std::size_t i) {
                const ShardAssignment::Slice& slice = assignment_.slices()[i];
                const KeySpan whole = rows_of(shards_[slice.shard]);
                return slice.keys.start != whole.start || slice.keys.end != whole.end;
            });
        if (boundaries > 0 && shard_count + boundaries > limits_.shards / 2) continue;
        shard_count += boundaries;
        changed.move(*each.second, target);
        add_range_load(totals[target], load);
        totals[source].bytes -= std::min(totals[source].bytes, load.bytes);
        totals[source].writes -= std::min(totals[source].writes, load.writes);
        moved += load.bytes;
        is_worthwhile = is_worthwhile || moved >= max_moved ||
                        before[source].bytes >= totals[source].bytes + tolerated / 2;
    }
    return is_worthwhile ? std::optional(changed.shards()) : std::nullopt;
}

std::optional<std::size_t> GroupBalance::slice_to_split() const {
    if (limits_.bytes == 0) return std::nullopt;
    Totals totals = totals_by_group();
    std::optional<std::size_t> largest;
    for (const ShardAssignment::Unit& unit : assignment_.units()) {
        for (const std::size_t i : unit) {
            if (loads_[i].bytes <= (largest ? loads_[*largest].bytes : min_split_bytes())) continue;
            const std::vector<std::uint64_t> pool = pool_of(unit);
            const std::uint64_t own = totals[assignment_.slices()[i].group].bytes;
            // Halves that cannot move in the end would merge again.
            std::uint64_t piece = loads_[i].bytes;
            while (piece > min_split_bytes()) piece /= 2;
            const auto is_much_smaller = [&](std::uint64_t group) {
                // A slice that could move as it is stays for its writes, and so would its halves.
                const std::uint64_t gap = own - std::min(own, totals[group].bytes);
                return gap > std::max(tolerated_gap(pool, totals), piece * 3 / 2) &&
                       gap <= load_of(unit).bytes * 3 / 2;
            };
            if (std::ranges::any_of(pool, is_much_smaller)) largest = i;
        }
    }
    return largest;
}

// More groups make more commits span groups, so they need enough rows, in enough pieces to be divided evenly.
bool GroupBalance::needs_group_per_node(std::size_t nodes) const {
    constexpr std::uint64_t kUnitsPerNode = 16, kHysteresis = 4;
    std::uint64_t units = 0, bytes = 0;
    for (const ShardAssignment::Unit& unit : assignment_.units()) {
        if (assignment_.first_of(unit).rule.policy != ReplicaPolicy()) continue;
        const std::uint64_t size = load_of(unit).bytes;
        units += size > 0;
        bytes += size;
    }
    const std::uint64_t factor = assignment_.directory().has_group_per_node ? kHysteresis : 1;
    return limits_.bytes > 0 && factor * units >= kUnitsPerNode * nodes &&
           factor * bytes >= nodes * (limits_.bytes / 512);
}

std::size_t GroupBalance::slice_from(const std::string& key) const {
    const auto& slices = assignment_.slices();
    const auto precedes = [&](const ShardAssignment::Slice& slice) {
        return slice.keys.start < key;
    };
    return static_cast<std::size_t>(std::ranges::partition_point(slices, precedes) -
                                    slices.begin());
}

bool GroupBalance::is_small(const KeySpan& span, std::uint64_t max_bytes) const {
    RangeLoad total;
    for (std::size_t i = slice_from(span.start), end = slice_from(span.end); i < end; ++i) {
        if (assignment_.directory().is_down(assignment_.slices()[i].group)) return false;
        add_range_load(total, loads_[i]);
    }
    return total.bytes < max_bytes && total.writes <= limits_.writes / 4;
}

std::vector<std::string> GroupBalance::mergeable_boundaries(const std::string& key) const {
    const bool is_inner = key.size() > sizeof(std::uint32_t) && !is_ledger_block_key(key);
    std::vector<std::string> keys{key};
    if (is_inner) {
        const auto& slices = assignment_.slices();
        if (const std::size_t at = slice_from(key);
            at < slices.size() && slices[at].keys.start == key) {
            keys.clear();
            const std::string_view suffix = std::string_view(key).substr(sizeof(std::uint32_t));
            for (const std::size_t i : assignment_.unit_of(at)) {
                const std::string_view other =
                    std::string_view(slices[i].keys.start).substr(sizeof(std::uint32_t));
                if (other == suffix) keys.push_back(slices[i].keys.start);
                // While the table has a boundary inside this slot, its colocated index would be split again at once.
                else if (slices[at].rule.colocated_with != 0 && slices[i].rule.is_table &&
                         other.starts_with(suffix.substr(0, sizeof(std::uint16_t))))
                    return {};
            }
        }
    }
    for (const std::string& each : keys) {
        const std::size_t at = shard_at(shards_, each);
        const Shard &left = shards_[at - 1], &right = shards_[at];
        if (!right.is_automatic || has_no_keys(left) || (!is_inner && left.group != right.group) ||
            !is_small({left.start, rows_of(right).end},
                      left.group == right.group ? limits_.bytes / 4 : min_split_bytes() / 2))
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
