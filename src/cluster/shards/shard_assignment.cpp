#include "cluster/shards/shard_assignment.h"

#include <algorithm>
#include <unordered_map>

#include "cluster/shards/shard_layout.h"
#include "common/bytes.h"
#include "storage/mvcc/ledger_keys.h"

namespace aerolith {

constexpr std::size_t kIndexIdBytes = sizeof(std::uint32_t),
                      kSlotEnd = kIndexIdBytes + sizeof(std::uint16_t);

static std::uint32_t leading_index_id(std::string key) {
    key.resize(sizeof(std::uint32_t));
    return load_big<std::uint32_t>(key.data());
}

bool GroupPlacement::accepts(std::uint64_t group, std::uint32_t index) const {
    const auto rule = rules.find(index);
    return directory.accepts(group, rule == rules.end() ? ReplicaPolicy() : rule->second.policy);
}

ShardAssignment::ShardAssignment(const GroupPlacement& placement) : placement_(placement) {
    std::set<std::uint32_t> indexes = placement.dropped;
    for (const auto& [index, rule] : placement.rules) indexes.insert(index);
    slices_.reserve(placement.shards.size() + 2 * indexes.size());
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
        if (placement_.dropped.contains(*index)) {
            rest.start = keys.end;
            continue;
        }
        const IndexRule& rule = placement_.rules.at(*index);
        if (rule.colocated_with != 0 && rest.start < rest.end)
            for (const std::string& cut : colocated_cuts(rest, rule)) add_until(cut, rule);
        add_until(keys.end, rule);
    }
    for (const HistoryRule& history : directory().histories) {
        add_until(history.prefix, {});
        add_until(prefix_end(history.prefix), {{0, history.labels}, kLedgerBlockIndex});
    }
    add_until(rest.end, {});
}

std::vector<std::string> ShardAssignment::colocated_cuts(const KeySpan& keys,
                                                         const IndexRule& rule) const {
    const std::vector<Shard>& shards = placement_.shards;
    const KeySpan table = keys_of_index(rule.colocated_with);
    const std::string prefix = keys.start.substr(0, kIndexIdBytes);
    std::vector<std::string> cuts;
    for (std::size_t i = shard_at(shards, table.start + keys.start.substr(kIndexIdBytes)) + 1;
         i < shards.size() && shards[i].start < table.end; ++i) {
        // A longer cut could lie between an entry and its history.
        std::string cut = prefix + shards[i].start.substr(kIndexIdBytes);
        if (cut.size() > kSlotEnd) cut.replace(kSlotEnd, std::string::npos, 1, '\0');
        if (cut >= keys.end) break;
        cuts.push_back(std::move(cut));
    }
    return cuts;
}

const ShardAssignment::Slice* ShardAssignment::find_rows_of(const Slice& entries) const {
    if (entries.rule.colocated_with == 0) return nullptr;
    const KeySpan table = keys_of_index(entries.rule.colocated_with);
    std::string slot = table.start + entries.keys.start.substr(kIndexIdBytes);
    slot.resize(kSlotEnd);
    const auto after = std::ranges::partition_point(
        slices_, [end = prefix_end(slot)](const Slice& slice) { return slice.keys.start < end; });
    if (after == slices_.begin()) return nullptr;
    const Slice& rows = *std::prev(after);
    return table.contains(rows.keys.start) && rows.rule.is_table &&
                   rows.rule.policy == entries.rule.policy
               ? &rows
               : nullptr;
}

void ShardAssignment::find_units() {
    using Suffixes = std::unordered_map<std::string_view, std::size_t>;
    std::map<std::pair<std::uint64_t, ReplicaPolicy>, Suffixes> positions;
    units_.reserve(slices_.size());
    for (std::size_t i = 0; i < slices_.size(); ++i) {
        if (find_rows_of(slices_[i])) continue;
        const IndexRule& rule = slices_[i].rule;
        const std::string_view start = slices_[i].keys.start;
        std::size_t position = units_.size();
        if (rule.family != 0 && (rule.is_table || start.size() == sizeof(std::uint32_t))) {
            Suffixes& of_family = positions[{rule.family, rule.policy}];
            position =
                of_family.try_emplace(start.substr(sizeof(std::uint32_t)), position).first->second;
        }
        if (position == units_.size()) units_.emplace_back();
        units_[position].push_back(i);
        slices_[i].unit = position;
    }
    for (std::size_t i = 0; i < slices_.size(); ++i)
        if (const Slice* rows = find_rows_of(slices_[i]))
            units_[slices_[i].unit = rows->unit].push_back(i);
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

std::optional<std::uint64_t> ShardAssignment::find_present_group(const Unit& unit) const {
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
    return std::nullopt;
}

/// Counts the units of each group, to choose the groups of the units that have to move.
class ShardAssignment::Census {
  public:
    explicit Census(const ShardAssignment& assignment) : assignment_(assignment) {
        for (const Unit& unit : assignment.units_) {
            const Slice& first = assignment.first_of(unit);
            count(first, 1);
            if (first.rule.is_table) tables_[place_of(first)].push_back(&first);
        }
    }

    /// Adds `step` to the counts of the group of a unit's first slice.
    void count(const Slice& first, std::ptrdiff_t step) {
        overall_[first.group] += step;
        by_family_[first.rule.family][first.group] += step;
    }

    std::uint64_t choose_group(const Slice& first) {
        const GroupDirectory& directory = assignment_.directory();
        const std::vector<std::uint64_t> pool = directory.live_pool(first.rule.policy);
        if (pool.empty()) return first.group;
        std::set<RaftNode> preferred;  // the nodes of a colocated table with another policy
        for (const Slice* other : tables_[place_of(first)])
            if (assignment_.is_accepted(*other)) preferred = directory.find(other->group)->members;
        Counts& of_family = by_family_[first.rule.family];
        std::ptrdiff_t run = 0;
        for (const auto& [group, units] : of_family) run += units;
        run /= static_cast<std::ptrdiff_t>(kMaxRunsPerGroup * pool.size());
        return last_chosen_ = std::ranges::min(pool, {}, [&](std::uint64_t group) {
                   const auto shared = std::ranges::count_if(
                       directory.find(group)->members,
                       [&](RaftNode node) { return preferred.contains(node); });
                   return std::tuple(-shared, of_family[group] - (group == last_chosen_ ? run : 0),
                                     overall_[group]);
               });
    }

  private:
    using Counts = std::map<std::uint64_t, std::ptrdiff_t>;
    using Place = std::pair<std::uint64_t, std::string_view>;

    static Place place_of(const Slice& slice) {
        return {slice.rule.family,
                std::string_view(slice.keys.start).substr(sizeof(std::uint32_t))};
    }

    const ShardAssignment& assignment_;
    Counts overall_;
    std::map<std::uint64_t, Counts> by_family_;
    std::map<Place, std::vector<const Slice*>> tables_;
    std::uint64_t last_chosen_ = 0;
};

void ShardAssignment::enforce_rules(bool gathers) {
    std::optional<Census> census;  // usually no unit needs it
    for (const Unit& unit : units_) {
        std::optional<std::uint64_t> group = find_present_group(unit);
        if (!group && !census) census.emplace(*this);
        if (!group) group = census->choose_group(first_of(unit));
        if (census) census->count(first_of(unit), -1);
        for (const std::size_t i : unit)
            if ((gathers && !directory().is_down(slices_[i].group)) || !is_accepted(slices_[i]))
                slices_[i].group = *group;
        if (census) census->count(first_of(unit), 1);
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
            const std::size_t gap = count(fullest) - count(emptiest);
            for (std::size_t run = gap / kMaxRunsPerGroup + 1; run > 0; --run) {
                move(*by_group[emptiest].emplace_back(by_group[fullest].back()), emptiest);
                by_group[fullest].pop_back();
            }
        }
    }
}

std::vector<Shard> ShardAssignment::shards() const {
    const std::vector<Shard>& before = placement_.shards;
    std::uint64_t last_id = std::ranges::max(before, {}, &Shard::id).id.value;
    std::vector<Shard> after{before.front()};
    after.reserve(before.size());
    // A shard without keys makes each node open a replica of a new group.
    for (std::uint64_t group = std::ranges::max(before, {}, &Shard::group).group + 1;
         directory().find(group); ++group)
        after.push_back({{++last_id}, group, before.front().end, before.front().end});
    auto slice = slices_.begin();
    for (std::size_t i = 1; i < before.size(); ++i) {
        after.push_back(before[i]);
        if (slice != slices_.end() && slice->shard == i) after.back().group = slice->group;
        for (; slice != slices_.end() && slice->shard == i; ++slice) {
            // The boundaries of a colocated index are merged together with those of its table, so they must exist.
            const bool is_cut = slice->rule.colocated_with != 0 &&
                                slice->keys.start.size() > kIndexIdBytes &&
                                slice->keys.start != after.back().start;
            if (slice->group == after.back().group && !is_cut) continue;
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
