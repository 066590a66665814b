#include "txn/commit/overwritten_reads.h"

#include "cluster/shards/shard_map.h"
#include "storage/mvcc/mvcc_store.h"
#include "txn/commit/read_spans.h"
#include "txn/rows/committed_rows.h"

namespace aerolith {

Result<bool> find_overwritten_read(MvccStore& store, const ReadSpans& reads, Timestamp snapshot,
                                   Timestamp visible) {
    // The search repeats after each statement, so it must cost less than the statement's round trip to the leader.
    constexpr int kMaxSteps = 128, kStepsPerSeek = 8;
    const auto is_new = [&](Timestamp commit) { return commit > snapshot && commit <= visible; };
    int steps = 0;
    RowBuffer row;
    for (const KeySpan& span : reads.spans()) {
        if (++steps > kMaxSteps) break;
        if (span.start.size() < sizeof(std::uint32_t) ||
            load_big<std::uint32_t>(span.start.data()) < kFirstUserIndexId ||
            !store.may_have_changed(span.start, snapshot))
            continue;
        steps += kStepsPerSeek;
        if (span.end == span.start + '\0') {  // one key, which the row cache is likely to have
            if (is_new(TRY(store.latest(span.start, row)).commit)) return true;
            continue;
        }
        const auto rows = store.engine().iterate_newer(span.start, span.end, snapshot.value);
        for (rows->seek(span.start); rows->valid() && ++steps <= kMaxSteps; rows->next())
            if (is_new({rows->stamped_value().stamp})) return true;
        TRY(rows->status());
    }
    return false;
}

Result<bool> find_changed_read(CommittedRows& rows, const ReadSpans& reads, Timestamp snapshot,
                               Timestamp now, CancelToken& cancel) {
    constexpr std::size_t kMaxSpans = 8, kMaxRows = 16;
    using Page = std::vector<std::pair<std::string, std::string>>;
    const auto first_rows = [&](const KeySpan& span, Timestamp at) -> Result<Page> {
        const auto cursor = rows.scan(span, at, Direction::kForward, cancel);
        Page page;
        for (KeyValueBatch batch; page.size() < kMaxRows;) {
            TRY(cursor->next(batch, kMaxRows));
            if (batch.empty()) break;
            for (std::size_t i = 0; i < batch.size() && page.size() < kMaxRows; ++i)
                page.emplace_back(batch.key(i), batch.value(i));
        }
        return page;
    };
    std::size_t compared = 0;
    for (const KeySpan& span : reads.spans()) {
        if (!rows.is_in_group(span.start)) continue;
        const Page before = TRY(first_rows(span, snapshot));
        if (before != TRY(first_rows(span, now))) return true;
        if (++compared == kMaxSpans) break;
    }
    return false;
}

}  // namespace aerolith
