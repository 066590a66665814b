#include "cluster/placement/placement_plan.h"

#include <algorithm>

namespace aerolith {

namespace {

RowHolder new_backfill_holder(RaftNode node) {
    return {node, true, false, kWhenApplied, kWhereApplied};
}

/// Keys start with their index id.
constexpr std::size_t kIndexBytes = 4;

std::string_view index_of(const PlacedRange& range) {
    return std::string_view(range.span.start).substr(0, kIndexBytes);
}

constexpr std::uint64_t kHeavyBytes = 64u << 20;

bool is_complete(const RowHolder& holder) {
    return !holder.fills;
}

}  // namespace

PlacementPlan::PlacementPlan(const PlacedRanges& ranges, PlacementMembers members)
    : before_(ranges), members_(std::move(members)), ranges_(ranges) {
    if (members_.take.empty()) members_.take = members_.all;  // eligibility is not known yet
    for (const RaftNode node : members_.take) sites_[node];
    for (const auto& [node, labels] : members_.labels)
        sites_[node] = {std::string(label_of(labels, kRegionLabel)),
                        std::string(label_of(labels, kZoneLabel))};
    for (const PlacedRange& range : ranges_) {
        for (const RowHolder& holder : range.holders)
            if (!holder.leaves) sites_[holder.node].load += weight(range);
    }
}

std::int64_t PlacementPlan::weight(const PlacedRange& range) const {
    const auto known = members_.bytes.find(range.span.start);
    return 1 + (known == members_.bytes.end()
                    ? 0
                    : static_cast<std::int64_t>(known->second / kHeavyBytes));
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

PlacementPlan::Cost PlacementPlan::cost(const PlacedRange& range, RaftNode node,
                                        RaftNode instead_of) const {
    const Site& site = sites_.at(node);
    Cost cost{0, 0, site.load};
    for (const RowHolder& holder : range.holders) {
        if (holder.leaves) continue;
        if (holder.node == node) cost[2] -= weight(range);
        if (holder.node == node || holder.node == instead_of) continue;
        const Site& other = sites_.at(holder.node);
        cost[0] += other.region == site.region;
        cost[1] += other.region == site.region && other.zone == site.zone;
    }
    return cost;
}

RaftNode PlacementPlan::best_candidate(const PlacedRange& range, RaftNode instead_of,
                                       bool has_all) {
    RaftNode best = 0;
    Cost least{};
    for (const RaftNode node : takers(range.labels)) {
        if (range.find(node) || (has_all && members_.behind.contains(node))) continue;
        const Cost cost = this->cost(range, node, instead_of);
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
    for (const RowHolder& holder : second.holders)
        if (!holder.leaves) sites_[holder.node].load += weight(second);
    ranges_.insert(ranges_.begin() + at + 1, std::move(second));
}

/// Places a range that was stored on all nodes. Nodes that are not lagging need no backfill.
bool PlacementPlan::cover(PlacedRange gap) {
    const bool stays_everywhere = gap.replicas == 0 && gap.labels.empty();
    if (gap.span.start >= gap.span.end || stays_everywhere) return true;
    while (gap.holders.size() < wanted(gap)) {
        const RaftNode node = best_candidate(gap, 0, true);
        if (node == 0) break;  // settle() backfills the rest
        gap.holders.push_back({node, false, false, {}, kWhereApplied});
        sites_[node].load += weight(gap);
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
        gaps.push_back({std::exchange(covered, range.span.end), range.span.start});
    }
    gaps.push_back({std::move(covered), span.end});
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

std::size_t PlacementPlan::move(const KeySpan& span, RaftNode from, RaftNode to) {
    std::size_t moved = 0;
    for (PlacedRange& range : ranges_) {
        RowHolder* old = range.find(from);
        if (range.span.start >= span.end || range.span.end <= span.start || !old) continue;
        if (!takers(range.labels).contains(to)) continue;
        old->leaves = true;
        ++moved;
        if (RowHolder* there = range.find(to))
            there->leaves = false;
        else
            range.holders.push_back(new_backfill_holder(to));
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
        holder.leaves = false;
        return true;
    }
    const RaftNode node = best_candidate(range);
    if (node == 0) return false;
    range.holders.push_back(new_backfill_holder(node));
    sites_[node].load += weight(range);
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
            return std::pair(!serve(holder), cost(range, holder.node));
        });
        sites_[surplus->node].load -= weight(range);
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
    const Move move = best_move();
    if (!move.range) return;
    move.range->find(move.from)->leaves = true;
    move.range->holders.push_back(new_backfill_holder(move.to));
}

/// Breaks ties in favour of the index of which a node holds the most ranges, to spread each table's ranges.
PlacementPlan::Move PlacementPlan::best_move() {
    Move best;
    std::map<std::pair<std::string_view, RaftNode>, std::size_t> parts;
    for (PlacedRange& range : ranges_) {
        for (const RowHolder& holder : range.holders) {
            Move move{&range, holder.node, best_candidate(range, holder.node)};
            move.parts = ++parts[{index_of(range), holder.node}];
            if (move.to == 0) continue;
            const Cost now = cost(range, move.from), then = cost(range, move.to, move.from);
            std::ranges::transform(now, then, move.gain.begin(), std::minus());
            move.gain[2] *= weight(range);  // moving a large range helps more
            if (move.gain > Cost{} &&
                std::tie(move.gain, move.parts) > std::tie(best.gain, best.parts))
                best = move;
        }
    }
    return best;
}

}  // namespace aerolith
