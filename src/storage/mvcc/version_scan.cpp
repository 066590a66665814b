#include "storage/mvcc/version_scan.h"

#include <algorithm>
#include "common/assert.h"
#include "storage/mvcc/history_reader.h"
#include "storage/mvcc/mvcc_format.h"

namespace aerolith {

Result<std::vector<RowVersion>> scan_versions(MvccStore& store, const KeySpan& span, Timestamp at,
                                              std::size_t bytes, bool& more) {
    auto rows = store.engine().iterate(Family::kRows, span.start, span.end, Caching::kNoFill);
    HistoryReader history(store.engine());
    std::vector<RowVersion> versions;
    std::size_t read = 0;
    std::string past;
    for (rows->seek(span.start); rows->valid() && read < bytes; rows->next()) {
        std::string_view version = rows->value();
        const VersionHead head = TRY(read_version_head(version));
        if (head.timestamp > at) {
            if (!TRY(history.get_version(rows->key(), at, past))) continue;
            version = past;
        } else if (head.deleted) {
            continue;
        }
        versions.push_back({std::string(rows->key()), std::string(version)});
        read += versions.back().key.size() + versions.back().stored.size();
    }
    TRY(rows->status());
    more = rows->valid();
    return versions;
}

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

Status add_missing_versions(MvccStore& store, const std::vector<RowVersion>& versions) {
    auto batch = store.engine().new_batch();
    std::string known;
    for (const RowVersion& version : versions) {
        if (TRY(store.engine().get(Family::kRows, version.key, known))) continue;
        const std::string_view stored = version.stored;
        batch->put(Family::kRows, version.key, stored.substr(0, VersionHead::kBytes),
                   stored.substr(VersionHead::kBytes));
    }
    return store.engine().write(*batch);
}

}  // namespace aerolith
