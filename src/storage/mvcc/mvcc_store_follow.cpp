#include "common/fast_paths.h"
#include "storage/encoding/key_reuse.h"
#include "storage/mvcc/mvcc_store.h"
#include "storage/mvcc/newest_writes.h"

namespace aerolith {

// Walks back from the newest version to the one that is visible at `since`. The last removal that it meets is the first
// one after `since`.
Result<MvccStore::Version> MvccStore::follow(std::string_view key, Timestamp since,
                                             RowBuffer& out) {
    Version result = TRY(latest(key, out));
    if (!result.found || result.commit <= since ||
        (is_enabled(FastPath::kUnchangedIndex) && !newest_writes_->may_have_removed(key, since)))
        return result;
    // The start of the next newer version and, if that version removed a row, the row's destination.
    Timestamp next = result.commit;
    std::optional<std::string> moved_to(result.deleted ? out.view() : key_reuse_note(out.view()));
    std::string first(key);
    append_history_suffix(first, Timestamp{next.value - 1});
    const std::string end = prefix_end(key);
    const auto history = engine_->iterate(Family::kHistory, first, end);
    for (history->seek(first); history->valid(); history->next()) {
        const VersionHead head = TRY(read_version_head(history->value()));
        if (head.timestamp <= since || history->key().size() < first.size()) break;
        const std::string_view content = history->value().substr(VersionHead::kBytes);
        if (head.deleted) {  // the forwarding entry of the version just visited
            out.assign(content);
            continue;
        }
        if (head.timestamp != next) moved_to = "";  // a tombstone was overwritten
        if (moved_to) {
            result = {true, true, head.timestamp};
            out.assign(*moved_to);
        }
        next = {~load_big<std::uint64_t>(history->key().data() + key.size())};
        moved_to = key_reuse_note(content);
    }
    TRY(history->status());
    return result;
}

}  // namespace aerolith
