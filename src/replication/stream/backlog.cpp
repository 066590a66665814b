#include "replication/stream/backlog.h"

#include "replication/stream/head_scan.h"
#include "storage/spill/spill_space.h"

namespace aerolith {

Status ChangeBacklog::refresh(CancelToken& cancel) {
    constexpr std::int64_t kRangeBytes = 256 << 10;
    const Pause pause = yielding_pause(&cancel);
    MvccStore& store = transactions_.store();
    const std::uint64_t replacements = store.replacements();
    const Timestamp until = stream_end(transactions_);
    for (KeyValueBatch heads;;) {
        TRY(pause());
        const std::lock_guard lock(mutex_);
        if (counted_ >= until) return {};
        const Timestamp reached = TRY(read_heads(store, counted_, until, heads));
        if (store.replacements() != replacements) return {};
        counted_ = reached;
        for (std::size_t i = 0; i < heads.size(); ++i) {
            const StoredHead stored = TRY(decode_head(heads.key(i), heads.value(i)));
            if (ranges_.empty() || ranges_.back().bytes >= kRangeBytes) ranges_.emplace_back();
            ranges_.back().last = stored.commit;
            ranges_.back().bytes += stored.bytes;
        }
    }
}

Result<SlotStatus> ChangeBacklog::measure(SlotState slot) {
    SlotStatus status{std::move(slot)};
    if (status.state.invalidated) return status;
    Timestamp after = timestamp_before(status.state.confirmed), until;
    {
        const std::lock_guard lock(mutex_);
        auto range = std::ranges::upper_bound(ranges_, after, {}, &Range::last);
        if (range == ranges_.end()) return status;
        until = range->last;
        while (++range != ranges_.end()) status.retained_bytes += range->bytes;
    }
    const std::int64_t now = system_clock().wall_micros();
    for (KeyValueBatch heads; after < until;) {
        after = TRY(read_heads(transactions_.store(), after, until, heads));
        for (std::size_t i = 0; i < heads.size(); ++i) {
            const StoredHead stored = TRY(decode_head(heads.key(i), heads.value(i)));
            status.retained_bytes += stored.bytes;
            status.lag_micros = std::max(status.lag_micros, now - stored.commit.wall_micros());
        }
    }
    return status;
}

std::int64_t ChangeBacklog::discard(Timestamp horizon) {
    const std::lock_guard lock(mutex_);
    std::int64_t bytes = 0;
    for (; !ranges_.empty() && ranges_.front().last <= horizon; ranges_.pop_front())
        bytes += ranges_.front().bytes;
    return bytes;
}

}  // namespace aerolith
