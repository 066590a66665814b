#include "cluster/shards/shard_assignment.h"

#include <algorithm>

#include "common/bytes.h"
#include "storage/mvcc/ledger_keys.h"

namespace aerolith {

static std::uint32_t leading_index_id(std::string key) {
    key.resize(sizeof(std::uint32_t));
    return load_big<std::uint32_t>(key.data());
}

ShardAssignment::ShardAssignment(const GroupPlacement& placement) : placement_(placement) {
    std::set<std::uint32_t> indexes = placement.dropped;
    for (const auto& [index, rule] : placement.rules) indexes.insert(index);
    for (std::size_t i = 0; i < placement.shards.size(); ++i)
        if (placement.shards[i].id != kSystemShard) add_slices(i, indexes);
    find_units();
}

void ShardAssignment::add_slices(std::size_t shard, const std::set<std::uint32_t>& indexes) {
    KeySpan rest = rows_of(placement_.shards[shard]);
    const auto add_until = [&](const std::string& limit, const IndexRule& rule) {
        const std::string& end = std::min(limit, rest.end);
        if (rest.start >= end) return;
        slices_.push_back({{rest.start, end}, shard, placement_.shards[shard].group, rule});
        rest.start = end;
    };
    for (auto index = indexes.lower_bound(leading_index_id(rest.start));
         index != indexes.end() && rest.start < rest.end; ++index) {
        const KeySpan keys = keys_of_index(*index);
        add_until(keys.start, {});
        if (placement_.dropped.contains(*index))
            rest.start = keys.end;
        else
            add_until(keys.end, placement_.rules.at(*index));
    }
    for (const HistoryRule& history : directory().histories) {
        add_until(history.prefix, {});
        add_until(prefix_end(history.prefix), {{0, history.labels}, kLedgerBlockIndex});
    }
    add_until(rest.end, {});
}

void ShardAssignment::find_units() {
    std::map<std::tuple<std::uint64_t, ReplicaPolicy, std::string>, std::size_t> positions;
    for (std::size_t i = 0; i < slices_.size(); ++i) {
        const IndexRule& rule = slices_[i].rule;
        const std::string& start = slices_[i].keys.start;
        std::size_t position = units_.size();
        if (rule.family != 0 && (rule.is_table || start.size() == sizeof(std::uint32_t))) {
            const std::string suffix = start.substr(sizeof(std::uint32_t));
            position =
                positions.try_emplace({rule.family, rule.policy, suffix}, position).first->second;
        }
        if (position == units_.size()) units_.emplace_back();
        units_[position].push_back(i);
    }
    for (Unit& unit : units_)
        std::ranges::sort(unit, {},
                          [&](std::size_t i) { return std::pair(!slices_[i].rule.is_table, i); });
}

void ShardAssignment::move(const Unit& unit, std::uint64_t group) {
    for (const std::size_t i : unit) slices_[i].group = group;
}

bool ShardAssignment::is_accepted(const Slice& slice) const {
    return directory().accepts(slice.group, slice.rule.policy);
}

std::uint64_t ShardAssignment::choose_group(const Unit& unit) const {
    for (const std::size_t i : unit)
        if (is_accepted(slices_[i]) && !directory().is_down(slices_[i].group))
            return slices_[i].group;
    const Slice& first = first_of(unit);
    // The tables of a shard stay together, which needs no new boundary.
    if (unit.front() > 0) {
        const Slice& previous = slices_[unit.front() - 1];
        if (previous.shard == first.shard && !directory().is_down(previous.group) &&
            directory().accepts(previous.group, first.rule.policy))
            return previous.group;
    }
    if (first.rule.family == 0) return kFirstCommitGroup;
    std::map<std::uint64_t, std::pair<std::size_t, std::size_t>> counts;
    std::set<RaftNode> preferred;  // the nodes of a colocated table with another policy
    for (const Unit& other : units_) {
        const Slice& slice = first_of(other);
        counts[slice.group].first += slice.rule.family == first.rule.family;
        ++counts[slice.group].second;
        if (slice.rule.family == first.rule.family && slice.rule.is_table && is_accepted(slice) &&
            slice.keys.start.substr(sizeof(std::uint32_t)) ==
                first.keys.start.substr(sizeof(std::uint32_t)))
            preferred = directory().find(slice.group)->members;
    }
    const std::vector<std::uint64_t> pool = directory().live_pool(first.rule.policy);
    if (pool.empty()) return first.group;
    return std::ranges::min(pool, {}, [&](std::uint64_t group) {
        const auto shared =
            std::ranges::count_if(directory().find(group)->members,
                                  [&](RaftNode node) { return preferred.contains(node); });
        return std::pair(-shared, counts[group]);
    });
}

void ShardAssignment::enforce_rules(bool gathers) {
    for (const Unit& unit : units_) {
        const std::uint64_t group = choose_group(unit);
        for (const std::size_t i : unit)
            if ((gathers && !directory().is_down(slices_[i].group)) || !is_accepted(slices_[i]))
                slices_[i].group = group;
    }
}

void ShardAssignment::spread(const ReplicaPolicy& policy) {
    const std::vector<std::uint64_t> pool = directory().live_pool(policy);
    std::map<std::uint64_t, std::map<std::uint64_t, std::vector<const Unit*>>> by_family;
    for (const Unit& unit : units_)
        if (const Slice& first = first_of(unit); first.rule.is_table && first.rule.policy == policy)
            by_family[first.rule.family][first.group].push_back(&unit);
    for (auto& family : by_family) {
        auto& by_group = family.second;
        const auto count = [&](std::uint64_t group) { return by_group[group].size(); };
        while (!pool.empty()) {
            const auto [emptiest, fullest] = std::ranges::minmax(pool, {}, count);
            if (count(fullest) <= count(emptiest) + 1) break;
            move(*by_group[emptiest].emplace_back(by_group[fullest].back()), emptiest);
            by_group[fullest].pop_back();
        }
    }
}

std::vector<Shard> ShardAssignment::shards() const {
    const std::vector<Shard>& before = placement_.shards;
    std::uint64_t last_id = std::ranges::max(before, {}, &Shard::id).id.value;
    std::vector<Shard> after{before.front()};
    // A shard without keys makes each node open a replica of a new group.
    for (std::uint64_t group = std::ranges::max(before, {}, &Shard::group).group + 1;
         directory().find(group); ++group)
        after.push_back({{++last_id}, group, before.front().end, before.front().end});
    auto slice = slices_.begin();
    for (std::size_t i = 1; i < before.size(); ++i) {
        after.push_back(before[i]);
        if (slice != slices_.end() && slice->shard == i) after.back().group = slice->group;
        for (; slice != slices_.end() && slice->shard == i; ++slice) {
            if (slice->group == after.back().group) continue;
            after.back().end = slice->keys.start;
            after.push_back({{++last_id}, slice->group, slice->keys.start, before[i].end, true});
        }
    }
    return after;
}

Result<std::vector<Shard>> assign_shards(const GroupPlacement& placement,
                                         const GroupDirectory& before) {
    std::set<ReplicaPolicy> grown;
    for (const GroupSpec& group : placement.directory.groups)
        if (placement.directory.pool(group.policy).size() > before.pool(group.policy).size())
            grown.insert(group.policy);
    // If the shards run out, only the policies are enforced.
    for (const bool optimizes : {true, false}) {
        ShardAssignment assignment(placement);
        assignment.enforce_rules(optimizes);
        for (const ReplicaPolicy& policy : std::exchange(grown, {})) assignment.spread(policy);
        std::vector<Shard> shards = assignment.shards();
        if (shards.size() <= kMaxShards) return shards;
    }
    return Error(SqlState::kProgramLimitExceeded, "there are too many shards")
        .detail(fmt::format("The maximum number of shards is {}.", kMaxShards));
}

}  // namespace aerolith
