#include "storage/mvcc/version_scan.h"

#include <algorithm>
#include "common/assert.h"
#include "storage/mvcc/mvcc_format.h"

namespace aerolith {

Status scan_changes(MvccStore& store, const std::vector<KeySpan>& spans, Timestamp from,
                    Timestamp to, const VersionVisitor& each,
                    const std::function<Result<bool>(std::string_view next)>& goes_on) {
    DEBUG_ASSERT(std::ranges::is_sorted(spans, {}, &KeySpan::start));
    if (spans.empty()) return {};
    const auto is_within = [&](Timestamp moment) { return moment > from && moment <= to; };
    const auto iterate = [&](Family family) {
        return store.engine().iterate(family, spans.front().start, spans.back().end,
                                      Caching::kNoFill);
    };
    // Create the rows iterator first: a version that is superseded in between is then found in the history.
    const auto rows = iterate(Family::kRows), history = iterate(Family::kHistory);
    for (const KeySpan& span : spans) {
        for (StoreIterator* each : {rows.get(), history.get()})
            if (&span == &spans.front() || (each->valid() && each->key() < span.start))
                each->seek(span.start);
        for (;;) {
            if (!rows->valid()) TRY(rows->status());
            if (!history->valid()) TRY(history->status());
            const bool is_past =
                history->valid() && (!rows->valid() || history->key() < rows->key());
            StoreIterator& stored = is_past ? *history : *rows;
            if (!stored.valid() || stored.key() >= span.end) break;
            const VersionHead head = TRY(read_version_head(stored.value()));
            VersionLife life{stored.key(), stored.value().substr(VersionHead::kBytes),
                             head.timestamp, VersionLife::kOpenEnd};
            if (is_past) {
                life.key.remove_suffix(sizeof(std::uint64_t));
                life.begin = {~load_big<std::uint64_t>(life.key.data() + life.key.size())};
                life.end = head.timestamp;
            }
            // A version that ended after `to` may still be in the rows family of another store, so do not stop at it.
            if ((!is_past || life.end <= to) && !TRY(goes_on(stored.key()))) return {};
            if (!head.deleted && (is_within(life.begin) || is_within(life.end))) TRY(each(life));
            stored.next();
        }
    }
    return {};
}

}  // namespace aerolith
