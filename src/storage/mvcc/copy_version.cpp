#include "storage/mvcc/change_tracker.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

// The commit archive may not have the commits yet that created and superseded the version.
Status ApplyBatch::copy_version(Family family, std::string_view key, std::string_view stored) {
    const VersionHead head = TRY(read_version_head(stored));
    put(family, key, {head, stored.substr(VersionHead::kBytes)});
    if (family == Family::kHistory) {
        if (head.deleted) return {};  // a forwarding entry
        key.remove_suffix(sizeof(std::uint64_t));
        store_.watch_->note_row(key, {~load_big<std::uint64_t>(key.data() + key.size())});
    }
    store_.watch_->note_row(key, head.timestamp);
    return {};
}

}  // namespace aerolith
