#include "cluster/placement/placement_plan.h"

#include <algorithm>

namespace aerolith {

namespace {

RowHolder new_backfill_holder(RaftNode node) {
    return {node, true, false, kWhenApplied, kWhereApplied};
}

bool is_complete(const RowHolder& holder) {
    return !holder.fills;
}

}  // namespace

PlacementPlan::PlacementPlan(const PlacedRanges& ranges, PlacementMembers members,
                             std::vector<Shard> shards)
    : before_(ranges),
      members_(std::move(members)),
      shards_(std::move(shards)),
      ranges_(ranges),
      costs_(members_.labels, members_.bytes, shards_) {
    if (members_.take.empty()) members_.take = members_.all;  // eligibility is not known yet
    for (const PlacedRange& range : ranges_) costs_.count_all(range);
}

std::vector<PlacedRange> PlacementPlan::changes() const {
    std::vector<PlacedRange> changed;
    for (const PlacedRange& range : ranges_) {
        const PlacedRange* before = range_of(before_, range.span.start);
        if (!before || !(*before == range)) changed.push_back(range);
    }
    return changed;
}

const std::set<RaftNode>& PlacementPlan::takers(const NodeLabels& labels) {
    if (labels.empty()) return members_.take;
    const auto [entry, is_new] = takers_.try_emplace(labels);
    for (const RaftNode node : members_.take) {
        if (is_new && has_labels(members_.labels[node], labels)) entry->second.insert(node);
    }
    return entry->second;
}

std::size_t PlacementPlan::wanted(const PlacedRange& range) {
    const std::size_t most = takers(range.labels).size();
    return range.replicas == 0 ? most : std::min<std::size_t>(range.replicas, most);
}

RaftNode PlacementPlan::best_candidate(const PlacedRange& range, bool has_all) {
    RaftNode best = 0;
    Cost least{};
    for (const RaftNode node : takers(range.labels)) {
        if (range.find(node) || (has_all && members_.behind.contains(node))) continue;
        const Cost cost = costs_.cost(range, node);
        if (best != 0 && cost >= least) continue;
        best = node;
        least = cost;
    }
    return best;
}

void PlacementPlan::cut(std::string_view key) {
    const auto at = range_from(ranges_, key) - ranges_.begin();
    if (static_cast<std::size_t>(at) == ranges_.size()) return;
    PlacedRange& first = ranges_[static_cast<std::size_t>(at)];
    if (first.span.start >= key) return;
    PlacedRange second = first;
    second.span.start = first.span.end = key;
    costs_.count_all(second);
    ranges_.insert(ranges_.begin() + at + 1, std::move(second));
}

void PlacementPlan::append_by_shard(KeySpan span, std::vector<KeySpan>& pieces) const {
    for (auto next = std::ranges::upper_bound(shards_, span.start, {}, &Shard::start);
         next != shards_.end() && next->start < span.end; ++next)
        pieces.push_back({std::exchange(span.start, next->start), next->start});
    pieces.push_back(std::move(span));
}

/// Places a range that was stored on all nodes. Nodes that are not lagging need no backfill.
bool PlacementPlan::cover(PlacedRange gap) {
    const bool stays_everywhere = gap.replicas == 0 && gap.labels.empty();
    if (gap.span.start >= gap.span.end || stays_everywhere) return true;
    while (gap.holders.size() < wanted(gap)) {
        const RaftNode node = best_candidate(gap, true);
        if (node == 0) break;  // settle() backfills the rest
        gap.holders.push_back({node, false, false, {}, kWhereApplied});
        costs_.count(gap, node, 1);
    }
    if (gap.holders.empty()) return false;
    put_range(ranges_, std::move(gap));
    return true;
}

bool PlacementPlan::place(const KeySpan& span, std::uint32_t replicas, const NodeLabels& labels) {
    cut(span.start);
    cut(span.end);
    std::string covered = span.start;
    std::vector<KeySpan> gaps;
    for (PlacedRange& range : ranges_) {
        if (range.span.start < span.start || range.span.start >= span.end) continue;
        range.replicas = replicas;
        range.labels = labels;
        append_by_shard({std::exchange(covered, range.span.end), range.span.start}, gaps);
    }
    append_by_shard({std::move(covered), span.end}, gaps);
    return std::ranges::all_of(gaps, [&](const KeySpan& gap) {
        return cover({gap, replicas, {}, labels});
    });
}

std::vector<RowHolder*> PlacementPlan::fills(RaftNode node, const KeySpan& span,
                                             RaftIndex applies) {
    std::vector<RowHolder*> found;
    for (PlacedRange& range : ranges_) {
        RowHolder* holder = range.find(node);
        const bool within = range.span.start >= span.start && range.span.end <= span.end;
        if (within && holder && holder->fills && holder->applies == applies)
            found.push_back(holder);
    }
    return found;
}

void PlacementPlan::filled(RaftNode node, const KeySpan& span, RaftIndex applies) {
    for (RowHolder* holder : fills(node, span, applies)) {
        holder->fills = false;
        holder->since = kWhenApplied;
    }
}

void PlacementPlan::refill(RaftNode node, const KeySpan& span, RaftIndex applies) {
    for (RowHolder* holder : fills(node, span, applies)) *holder = new_backfill_holder(node);
}

void PlacementPlan::lost(RaftNode node, const KeySpan& span, RaftIndex at) {
    for (PlacedRange& range : ranges_) {
        RowHolder* holder = range.find(node);
        const bool within = range.span.start >= span.start && range.span.end <= span.end;
        if (within && holder && holder->applies <= at) *holder = new_backfill_holder(node);
    }
}

bool PlacementPlan::write_off(RaftNode node) {
    for (PlacedRange& range : ranges_) {
        RowHolder* holder = range.find(node);
        if (!holder) continue;
        *holder = new_backfill_holder(node);
        if (std::ranges::none_of(range.holders, is_complete)) return false;
    }
    return true;
}

void PlacementPlan::add_holder(PlacedRange& range, RaftNode node) {
    RowHolder* there = range.find(node);
    if (!there) range.holders.push_back(new_backfill_holder(node));
    if (!there || std::exchange(there->leaves, false)) costs_.count(range, node, 1);
}

void PlacementPlan::start_move(PlacedRange& range, RaftNode from, RaftNode to) {
    if (!std::exchange(range.find(from)->leaves, true)) costs_.count(range, from, -1);
    add_holder(range, to);
}

std::size_t PlacementPlan::move(const KeySpan& span, RaftNode from, RaftNode to) {
    const auto can_move = [&](const PlacedRange& range) {
        return range.find(from) && takers(range.labels).contains(to);
    };
    const auto is_named = [&](const PlacedRange& range) {
        return range.span.start < span.end && range.span.end > span.start;
    };
    std::set<std::size_t> colocations;
    for (const PlacedRange& range : ranges_)
        if (is_named(range) && can_move(range)) colocations.insert(costs_.colocation_of(range));
    std::size_t moved = 0;
    for (PlacedRange& range : ranges_) {
        if (!can_move(range) || !colocations.contains(costs_.colocation_of(range))) continue;
        start_move(range, from, to);
        ++moved;
    }
    return moved;
}

void PlacementPlan::settle() {
    for (PlacedRange& range : ranges_) settle(range);
    if (changes().empty()) even_out();
}

void PlacementPlan::settle(PlacedRange& range) {
    std::erase_if(range.holders, [&](const RowHolder& holder) {
        return !members_.all.contains(holder.node) || (holder.fills && !stays(range, holder));
    });
    const auto staying = std::ranges::count_if(
        range.holders, [&](const RowHolder& holder) { return stays(range, holder); });
    if (static_cast<std::size_t>(staying) < wanted(range) && add_one(range)) return;
    drop_one(range);
}

/// Prefers a holder that was about to leave, because it already has the rows.
bool PlacementPlan::add_one(PlacedRange& range) {
    for (RowHolder& holder : range.holders) {
        if (!holder.leaves || !takers(range.labels).contains(holder.node)) continue;
        add_holder(range, holder.node);
        return true;
    }
    const RaftNode node = best_candidate(range);
    if (node == 0) return false;
    add_holder(range, node);
    return true;
}

void PlacementPlan::drop_one(PlacedRange& range) {
    const auto serve = [&](const RowHolder& holder) {
        return is_complete(holder) && stays(range, holder) &&
               !members_.behind.contains(holder.node) && holder.since <= members_.oldest_snapshot;
    };
    const std::size_t serving =
        static_cast<std::size_t>(std::ranges::count_if(range.holders, serve));
    const std::size_t enough = wanted(range);
    if (serving < enough || enough == 0) return;
    auto surplus = std::ranges::find_if_not(
        range.holders, [&](const RowHolder& holder) { return stays(range, holder); });
    if (surplus == range.holders.end() && range.holders.size() > enough) {
        surplus = std::ranges::max_element(range.holders, {}, [&](const RowHolder& holder) {
            return std::pair(!serve(holder), costs_.cost(range, holder.node));
        });
        costs_.count(range, surplus->node, -1);
    }
    if (surplus != range.holders.end()) range.holders.erase(surplus);
}

/// A range for which no node is eligible stays where it is.
bool PlacementPlan::is_settled(const PlacedRange& range) {
    return takers(range.labels).empty() ||
           std::ranges::all_of(range.holders, [&](const RowHolder& holder) {
               return is_complete(holder) && stays(range, holder);
           });
}

/// Every move strictly lowers the cost, so rebalancing terminates.
void PlacementPlan::even_out() {
    const bool all_settled = std::ranges::all_of(
        ranges_, [this](const PlacedRange& range) { return is_settled(range); });
    if (!all_settled) return;
    std::map<std::size_t, Ranges> colocations;
    for (PlacedRange& range : ranges_) colocations[costs_.colocation_of(range)].push_back(&range);
    const auto best_move = [this](const Ranges& colocated) {
        Move best;
        for (const RaftNode from : members_.take) find_move(colocated, from, best);
        return best;
    };
    std::multimap<Cost, const Ranges*, std::greater<>> by_gain;
    for (const auto& [colocation, ranges] : colocations)
        if (const Move move = best_move(ranges); !move.ranges.empty())
            by_gain.emplace(move.gain, &ranges);
    // A round lasts as long as its slowest node, so each node gets one large replica or a few small ones.
    constexpr std::uint64_t kBytesPerNode = 64u << 20, kMinBytesPerRange = 4u << 20;
    std::map<RaftNode, std::uint64_t> incoming;
    for (const auto& [gain, ranges] : by_gain) {
        const Move move = best_move(*ranges);  // earlier moves have changed the costs
        if (incoming[move.to] >= kBytesPerNode) continue;
        for (PlacedRange* range : move.ranges) {
            const auto size = members_.bytes.find(range->span.start);
            incoming[move.to] +=
                kMinBytesPerRange + (size == members_.bytes.end() ? 0 : size->second);
            start_move(*range, move.from, move.to);
        }
    }
}

void PlacementPlan::find_move(const Ranges& colocated, RaftNode from, Move& best) {
    Ranges held, movable;
    for (PlacedRange* range : colocated)
        if (range->find(from)) held.push_back(range);
    if (held.empty()) return;
    for (const RaftNode to : members_.take) {
        const auto consider = [&](std::span<PlacedRange* const> ranges) {
            const Cost gain = costs_.gain(ranges, from, to);
            if (gain > best.gain) best = {Ranges(ranges.begin(), ranges.end()), from, to, gain};
        };
        movable.clear();
        for (PlacedRange* range : held)
            if (!range->find(to) && takers(range->labels).contains(to)) movable.push_back(range);
        if (movable.size() > 1) consider(movable);
        for (PlacedRange* const& range : movable) consider({&range, 1});
    }
}

}  // namespace aerolith
