#include "cluster/placement/placement.h"

#include "cluster/shards/shard_map.h"
#include "cluster/state/applied_state.h"
#include "cluster/state/state_names.h"
#include "common/bytes.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

namespace {

Result<PlacedRanges> stored_ranges(MvccStore& store) {
    PlacedRanges ranges;
    auto states = store.iterate_state(state_names::kPlacedPrefix);
    for (states->seek(state_names::kPlacedPrefix); states->valid(); states->next())
        ranges.push_back(TRY(decode_range(states->value())));
    TRY(states->status());
    return ranges;
}

KeySpan overlap(const KeySpan& one, const KeySpan& other) {
    return {std::max(one.start, other.start), std::min(one.end, other.end)};
}

}  // namespace

PlacedRange applied_at(PlacedRange range, Timestamp now, RaftIndex index) {
    for (RowHolder& holder : range.holders) {
        if (holder.since == kWhenApplied) holder.since = now;
        if (holder.applies == kWhereApplied) holder.applies = index;
    }
    return range;
}

std::shared_ptr<const PlacedRanges> Placement::ranges() const {
    std::lock_guard lock(mutex_);
    return ranges_;
}

void Placement::publish(PlacedRanges ranges) {
    const bool everywhere = ranges.empty();
    auto next = std::make_shared<const PlacedRanges>(std::move(ranges));
    std::lock_guard lock(mutex_);
    ranges_ = std::move(next);
    everywhere_.store(everywhere, std::memory_order_release);
}

Status Placement::load(MvccStore& store) {
    std::string lost;
    if (TRY(store.get_state(state_names::kLostRows, lost)))
        lost_.store(TRY(ByteReader(lost).get<std::uint64_t>()));
    publish(TRY(stored_ranges(store)));
    return {};
}

/// Also true while the node is still backfilling the range.
bool Placement::has(const PlacedRange& range) const {
    const RowHolder* own = range.find(self_);
    return own && own->applies > lost_.load();
}

bool Placement::can_answer(const PlacedRange& range, Timestamp at) const {
    const RowHolder* own = range.find(self_);
    return own && !own->fills && own->since <= at && own->applies > lost_.load();
}

bool Placement::has_any(const PlacedRanges& ranges, const KeySpan& span) const {
    std::string_view covered = span.start;
    for (auto range = range_from(ranges, span.start);
         range != ranges.end() && range->span.start < span.end; ++range) {
        if (range->span.start > covered || has(*range)) return true;
        covered = range->span.end;
    }
    return covered < span.end;
}

void Placement::follow(std::vector<PlacedRange> commanded, Timestamp now, RaftIndex index,
                       ApplyBatch& batch) {
    if (commanded.empty()) return;
    const auto before = ranges();
    PlacedRanges after = *before;
    std::vector<KeySpan> dropped;
    for (PlacedRange& range : commanded) {
        const RowHolder* own = range.find(self_);
        const bool begins = own && own->fills && own->applies == kWhereApplied;
        if ((!own || begins) && has_any(*before, range.span)) dropped.push_back(range.span);
        put_range(after, applied_at(std::move(range), now, index));
    }
    publish(std::move(after));
    for (const KeySpan& span : dropped) batch.drop_span(span);
}

void Placement::discard(std::string_view prefix) {
    PlacedRanges after = *ranges();
    const std::size_t gone = std::erase_if(
        after, [prefix](const PlacedRange& range) { return range.span.start.starts_with(prefix); });
    if (gone > 0) publish(std::move(after));
}

Placement::Piece Placement::first_piece(const KeySpan& span, Direction direction,
                                        Timestamp at) const {
    if (is_everywhere()) return {span, true, {}};
    const auto all = ranges();
    const bool forward = direction == Direction::kForward;
    auto range = range_from(*all, span.start);
    if (!forward) {
        range = std::ranges::partition_point(
            *all, [&](const PlacedRange& each) { return each.span.start < span.end; });
        if (range != all->begin()) --range;
    }
    const bool overlaps =
        range != all->end() && range->span.start < span.end && range->span.end > span.start;
    if (!overlaps) return {span, true, {}};
    Piece piece{overlap(span, range->span), can_answer(*range, at), {}};
    if (forward && piece.span.start > span.start) return {{span.start, piece.span.start}, true, {}};
    if (!forward && piece.span.end < span.end) return {{piece.span.end, span.end}, true, {}};
    for (const RowHolder& holder : range->holders) {
        if (!piece.here && holder.node != self_ && !holder.fills && holder.since <= at)
            piece.elsewhere.push_back(holder.node);
    }
    return piece;
}

bool Placement::serves(const KeySpan& span, Timestamp at) const {
    if (is_everywhere()) return true;
    const auto all = ranges();
    for (auto range = range_from(*all, span.start);
         range != all->end() && range->span.start < span.end; ++range) {
        if (!can_answer(*range, at)) return false;
    }
    return true;
}

bool Placement::serves(std::string_view key, Timestamp at) const {
    if (is_everywhere()) return true;
    const auto all = ranges();
    const PlacedRange* range = range_of(*all, key);
    return !range || can_answer(*range, at);
}

bool Placement::applies_to(std::string_view key) const {
    if (is_everywhere()) return true;
    const auto all = ranges();
    const PlacedRange* range = range_of(*all, key);
    return !range || has(*range);
}

std::vector<PlacedRange> Placement::fills() const {
    std::vector<PlacedRange> found;
    if (is_everywhere()) return found;
    const auto all = ranges();
    for (const PlacedRange& range : *all) {
        if (has(range) && range.find(self_)->fills) found.push_back(range);
    }
    return found;
}

bool Placement::is_at(RaftNode node, const KeySpan& span) const {
    if (is_everywhere()) return true;
    const auto all = ranges();
    for (auto range = range_from(*all, span.start);
         range != all->end() && range->span.start < span.end; ++range) {
        const RowHolder* holder = range->find(node);
        if (!holder || holder->fills) return false;
    }
    return true;
}

bool Placement::has_only_copy(RaftNode node) const {
    if (is_everywhere()) return false;
    return std::ranges::any_of(*ranges(), [node](const PlacedRange& range) {
        const RowHolder* holder = range.find(node);
        return holder && !holder->fills &&
               std::ranges::count(range.holders, false, &RowHolder::fills) == 1;
    });
}

bool Placement::counts_on(RaftNode node, RaftIndex applied) const {
    return !is_everywhere() && std::ranges::any_of(*ranges(), [&](const PlacedRange& range) {
        const RowHolder* holder = range.find(node);
        return holder && (!holder->fills || holder->applies <= applied);
    });
}

std::optional<Timestamp> Placement::oldest_backfill_snapshot() const {
    std::optional<Timestamp> oldest;
    for (const PlacedRange& range : fills()) {
        const Timestamp from = range.find(self_)->since;
        if (!oldest || from < *oldest) oldest = from;
    }
    return oldest;
}

std::optional<RaftIndex> Placement::lost_at() const {
    const auto all = ranges();
    for (const PlacedRange& range : *all) {
        if (range.find(self_) && !has(range)) return lost_.load();
    }
    return std::nullopt;
}

Status drop_foreign_rows(MvccStore& store) {
    const PlacedRanges ranges = TRY(stored_ranges(store));
    auto batch = store.engine().new_batch();
    for (const PlacedRange& range : ranges) {
        batch->erase_range(Family::kRows, range.span.start, range.span.end);
        batch->erase_range(Family::kHistory, range.span.start, range.span.end);
    }
    std::string applied;
    RaftIndex index = 0;
    if (TRY(store.get_state(state_names::applied(kSystemGroup), applied)))
        index = TRY(decode_applied(applied)).index;
    std::string lost;
    append_little(lost, index);
    batch->put(Family::kState, state_names::kLostRows, lost);
    return store.engine().write(*batch);
}

}  // namespace aerolith
