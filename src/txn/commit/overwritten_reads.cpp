#include "txn/commit/overwritten_reads.h"

#include "cluster/shards/shard_map.h"
#include "storage/mvcc/mvcc_store.h"
#include "txn/commit/read_spans.h"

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

}  // namespace aerolith
