#include "storage/mvcc/deleted_ranges.h"

#include "common/fast_paths.h"
#include "common/mutex_held.h"
#include "common/unmetered.h"
#include "storage/cache/index_summary.h"
#include "storage/mvcc/mvcc_format.h"

namespace aerolith {
namespace {

/// Merging makes the older range useless for snapshots between the two deletions. That is accepted when
/// the deletions are closer to each other than to the present, which leaves a queue with a logarithmic
/// number of ranges (an exponential histogram: Datar, Gionis, Indyk and Motwani 2002).
bool are_close_in_time(Timestamp one, Timestamp other, Timestamp now) {
    const auto [older, newer] = std::minmax(one.value, other.value);
    return older == 0 || newer - older <= now.value - newer;
}

}  // namespace

DeletedRanges::Shard& DeletedRanges::shard_of(std::string_view key) {
    return shards_[index_of_key(key) % shards_.size()];
}

DeletedRanges::Ranges::iterator DeletedRanges::first_ending_after(Shard& shard,
                                                                  std::string_view key) {
    DEBUG_ASSERT(is_held(shard.mutex));
    const auto next = shard.ranges.upper_bound(key);
    const bool is_inside = next != shard.ranges.begin() && key < std::prev(next)->second.end;
    return is_inside ? std::prev(next) : next;
}

DeletedRanges::Ranges::iterator DeletedRanges::erase(Shard& shard, Ranges::iterator range) {
    DEBUG_ASSERT(is_held(shard.mutex));
    --size_;
    const auto next = shard.ranges.erase(range);
    if (shard.ranges.empty()) shard.is_used.store(false);
    return next;
}

std::optional<KeySpan> DeletedRanges::find(std::string_view position, Direction direction,
                                           Timestamp at) {
    constexpr std::size_t kMaxChain = 64;
    Shard& shard = shard_of(position);
    if (!shard.is_used.load() || !is_enabled(FastPath::kDeletedRanges)) return std::nullopt;
    const Unmetered unmetered;
    const std::lock_guard lock(shard.mutex);
    Ranges& ranges = shard.ranges;
    const auto applies = [&](const Range& range) {
        return range.ticket == 0 && range.deleted_at <= at;
    };
    const bool is_forward = direction == Direction::kForward;
    auto first = is_forward ? ranges.upper_bound(position) : ranges.lower_bound(position);
    if (first == ranges.begin()) return std::nullopt;
    const Range& entered = (--first)->second;
    if (!applies(entered) || (is_forward ? entered.end <= position : entered.end < position))
        return std::nullopt;
    while (!is_forward && first != ranges.begin() && std::prev(first)->second.end == first->first &&
           applies(std::prev(first)->second))
        --first;
    auto last = first;
    for (std::size_t chain = 1;;) {
        Range& range = last->second;
        range.was_used = true;
        const auto next = std::next(last);
        if (next == ranges.end() || next->first != range.end || !applies(next->second)) break;
        if (chain < kMaxChain &&
            !are_close_in_time(range.deleted_at, next->second.deleted_at, at)) {
            last = next;
            ++chain;
            continue;
        }
        range.end = std::move(next->second.end);
        range.deleted_at = std::max(range.deleted_at, next->second.deleted_at);
        erase(shard, next);
    }
    count_hit(FastPath::kDeletedRanges);
    return KeySpan{first->first, last->second.end};
}

Result<std::optional<Timestamp>> DeletedRanges::newest_deletion(const KeySpan& span) {
    Timestamp newest;
    const auto rows = engine_.iterate(Family::kRows, span.start, span.end);
    for (rows->seek(span.start); rows->valid(); rows->next()) {
        const VersionHead head = TRY(read_version_head(rows->value()));
        if (!head.deleted) return std::optional<Timestamp>();
        newest = std::max(newest, head.timestamp);
    }
    TRY(rows->status());
    return std::optional(newest);
}

Status DeletedRanges::record(KeySpan span) {
    constexpr std::size_t kMaxKeyBytes = 512;
    if (!is_enabled(FastPath::kDeletedRanges)) return {};
    if (span.start.size() > kMaxKeyBytes || span.end.size() > kMaxKeyBytes) return {};
    const Unmetered unmetered;
    if (size_.load() >= max_ranges_) evict();
    Shard& shard = shard_of(span.start);
    const std::uint64_t ticket = ++tickets_;
    {
        const std::lock_guard lock(shard.mutex);
        auto next = first_ending_after(shard, span.start);
        for (; next != shard.ranges.end() && next->first <= span.start; ++next)
            span.start = next->second.end;
        if (next != shard.ranges.end()) span.end = std::min(span.end, next->first);
        if (span.start >= span.end) return {};
        shard.ranges.emplace_hint(next, span.start, Range{span.end, {}, ticket});
        shard.is_used.store(true);
        ++size_;
    }
    const Result<std::optional<Timestamp>> deleted_at = newest_deletion(span);
    const std::lock_guard lock(shard.mutex);
    for (auto piece = shard.ranges.lower_bound(span.start);
         piece != shard.ranges.end() && piece->first < span.end;) {
        Range& range = piece->second;
        if (range.ticket == ticket && (!deleted_at.ok() || !*deleted_at)) {
            piece = erase(shard, piece);
            continue;
        }
        if (range.ticket == ticket) range.deleted_at = **deleted_at, range.ticket = 0;
        ++piece;
    }
    return deleted_at.ok() ? Status() : Status(deleted_at.error().clone());
}

void DeletedRanges::evict() {
    while (size_.load() >= max_ranges_ - max_ranges_ / 8) {
        Shard& shard = shards_[clock_hand_++ % shards_.size()];
        const std::lock_guard lock(shard.mutex);
        for (auto range = shard.ranges.begin(); range != shard.ranges.end();)
            range = std::exchange(range->second.was_used, false) ? std::next(range)
                                                                 : erase(shard, range);
    }
}

void DeletedRanges::cut(Shard& shard, const KeySpan& span) {
    DEBUG_ASSERT(is_held(shard.mutex));
    auto range = first_ending_after(shard, span.start);
    while (range != shard.ranges.end() && (span.end.empty() || range->first < span.end)) {
        if (!span.end.empty() && range->second.end > span.end) {
            shard.ranges.emplace_hint(std::next(range), span.end, range->second);
            ++size_;
        }
        if (range->first < span.start)
            (range++)->second.end = span.start;
        else
            range = erase(shard, range);
    }
}

void DeletedRanges::written(std::span<const RowChange> changes) {
    const Unmetered unmetered;
    for (auto change = changes.begin(); change != changes.end(); ++change) {
        Shard& shard = shard_of(change->key);
        if (change->deleted || !shard.is_used.load()) continue;
        const std::lock_guard lock(shard.mutex);
        const auto range = first_ending_after(shard, change->key);
        if (range == shard.ranges.end() || change->key < range->first) continue;
        // Cut once per run of ascending keys. Otherwise reloading a table would leave a range between every two rows.
        const std::string_view first = change->key;
        while (change + 1 != changes.end() && change[1].key > change->key &&
               change[1].key < range->second.end)
            ++change;
        cut(shard, {std::string(first), KeySpan::of_key(change->key).end});
    }
    if (size_.load() >= max_ranges_) evict();
}

void DeletedRanges::invalidate(const KeySpan& span) {
    const Unmetered unmetered;
    for (Shard& shard : shards_) {
        if (!shard.is_used.load()) continue;
        const std::lock_guard lock(shard.mutex);
        cut(shard, span);
    }
}

}  // namespace aerolith
