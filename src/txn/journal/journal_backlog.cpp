#include "txn/journal/journal_backlog.h"

#include "storage/spill/spill_space.h"
#include "txn/local_rows/execute_row_read.h"
#include "txn/writes/change_head.h"

namespace aerolith {

Result<Timestamp> JournalBacklog::scan(Timestamp after, Timestamp until,
                                       const std::function<void(const JournalSize&)>& each) {
    const KeySpan span{journal_key(group_, kind_, {after.value + 1}),
                       journal_key(group_, kind_, {until.value + 1})};
    const RowReadResponse page =
        TRY(execute_row_read(store_, {RowReadKind::kJournal, until, {}, span}));
    for (const RowReadEntry& line : page.lines) {
        const std::int64_t bytes = kind_ == JournalKind::kChanges
                                       ? TRY(ChangeHead::decode(line.row)).bytes()
                                       : std::ssize(line.key) + std::ssize(line.row);
        each({bytes, line.commit});
    }
    return page.more ? page.lines.back().commit : until;
}

Status JournalBacklog::count(Timestamp until, CancelToken& cancel) {
    constexpr std::int64_t kRangeBytes = 256 << 10;
    for (const Pause pause = yielding_pause(&cancel);;) {
        TRY(pause());
        const std::lock_guard lock(mutex_);
        if (counted_ >= until) return {};
        counted_ = TRY(scan(counted_, until, [&](const JournalSize& record) {
            if (ranges_.empty() || ranges_.back().bytes >= kRangeBytes) ranges_.emplace_back();
            ranges_.back().last = record.oldest;
            ranges_.back().bytes += record.bytes;
        }));
    }
}

Result<JournalSize> JournalBacklog::measure(Timestamp after) {
    JournalSize size;
    Timestamp until;
    {
        const std::lock_guard lock(mutex_);
        auto range = std::ranges::upper_bound(ranges_, after, {}, &Range::last);
        if (range == ranges_.end()) return size;
        until = range->last;
        while (++range != ranges_.end()) size.bytes += range->bytes;
    }
    while (after < until)
        after = TRY(scan(after, until, [&](const JournalSize& record) { size.add(record); }));
    return size;
}

std::int64_t JournalBacklog::take_garbage() {
    const Timestamp horizon = store_.horizon_of(journal_horizon_index(kind_));
    const std::lock_guard lock(mutex_);
    std::int64_t bytes = 0;
    for (; !ranges_.empty() && journal_expiry(kind_, ranges_.front().last) <= horizon;
         ranges_.pop_front())
        bytes += ranges_.front().bytes;
    return bytes;
}

}  // namespace aerolith
