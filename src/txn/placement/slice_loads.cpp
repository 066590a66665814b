#include "txn/placement/slice_loads.h"

#include "txn/gateway/commit_groups.h"

namespace aerolith {

MeasuredKeys measure_keys(CommitGroups& groups, std::span<const AssignedKeys> ranges, bool flushes,
                          CancelToken& cancel) {
    // A leader measures on the thread of its network.
    constexpr std::size_t kMaxPerCall = 2048;
    MeasuredKeys measured{std::vector<std::optional<RangeLoad>>(ranges.size()), {}};
    std::set<GroupId> asked, silent;
    for (std::size_t first = 0; first < ranges.size(); first += kMaxPerCall) {
        std::map<GroupId, MeasureKeys> requests;
        std::map<GroupId, std::vector<std::size_t>> positions;
        for (std::size_t i = first; i < std::min(first + kMaxPerCall, ranges.size()); ++i) {
            const auto& [group, keys] = ranges[i];
            if (silent.contains(group)) continue;
            if (asked.insert(group).second) requests[group].flushes = flushes;
            requests[group].spans.push_back({keys});
            positions[group].push_back(i);
        }
        for (auto& [group, answer] : groups.client().call_all(requests, cancel)) {
            if (!answer.ok() || answer->loads.size() != positions[group].size()) {
                silent.insert(group);
                continue;
            }
            // A leader could have any shard split by claiming a load.
            for (std::optional<RangeLoad>& load : answer->loads)
                if (load && groups.host().byzantine) load->middle.reset();
            for (std::size_t i = 0; i < answer->loads.size(); ++i)
                measured.loads[positions[group][i]] = std::move(answer->loads[i]);
            std::ranges::move(answer->busy_keys, std::back_inserter(measured.busy_keys));
        }
    }
    return measured;
}

void SliceLoads::follow(const ShardAssignment& assignment) {
    std::vector<Slice> before = std::exchange(slices_, {});
    slices_.reserve(assignment.slices().size());
    auto old = before.begin();
    for (const ShardAssignment::Slice& slice : assignment.slices()) {
        while (old != before.end() && old->range.keys.start < slice.keys.start) ++old;
        const bool is_same = old != before.end() && old->range.group == slice.group &&
                             old->range.keys.start == slice.keys.start &&
                             old->range.keys.end == slice.keys.end;
        slices_.push_back(is_same ? std::move(*old++) : Slice{{slice.group, slice.keys}, {}});
    }
}

std::set<std::size_t> SliceLoads::choose(bool is_exact) {
    constexpr std::size_t kInTurn = 512, kMaxUnknown = 32'768;
    std::set<std::size_t> chosen;
    std::size_t unknown = 0;
    for (std::size_t i = 0; i < slices_.size(); ++i) {
        const std::optional<RangeLoad>& load = slices_[i].load;
        if (is_exact || (load ? load->writes > 0 : ++unknown <= kMaxUnknown))
            chosen.insert(chosen.end(), i);
    }
    for (const std::string& key : busy_keys_) {
        const auto found = std::ranges::partition_point(
            slices_, [&](const Slice& slice) { return slice.range.keys.end <= key; });
        if (found != slices_.end())
            chosen.insert(static_cast<std::size_t>(found - slices_.begin()));
    }
    for (std::size_t i = 0; i < std::min(kInTurn, slices_.size()); ++i)
        chosen.insert(next_in_turn_++ % slices_.size());
    return chosen;
}

void SliceLoads::update(CommitGroups& groups, const ShardAssignment& assignment, bool is_exact,
                        CancelToken& cancel) {
    follow(assignment);
    const auto is_down = [&](const Slice& slice) {
        return assignment.directory().is_down(slice.range.group);
    };
    for (Slice& slice : slices_)
        if (is_down(slice)) slice.load.emplace();
    std::set<std::size_t> chosen = choose(is_exact);
    std::erase_if(chosen, [&](std::size_t i) { return is_down(slices_[i]); });
    std::vector<AssignedKeys> ranges;
    for (const std::size_t i : chosen) ranges.push_back(slices_[i].range);
    MeasuredKeys measured = measure_keys(groups, ranges, is_exact, cancel);
    auto load = measured.loads.begin();
    for (const std::size_t i : chosen) slices_[i].load = std::move(*load++);
    busy_keys_ = std::move(measured.busy_keys);
}

Result<std::vector<RangeLoad>> SliceLoads::all() const {
    std::vector<RangeLoad> loads;
    loads.reserve(slices_.size());
    for (const Slice& slice : slices_) {
        if (!slice.load) return GroupClient::unavailable(slice.range.group);
        loads.push_back(*slice.load);
    }
    return loads;
}

}  // namespace aerolith
