#include "replication/stream/head_scan.h"

#include "storage/encoding/fields.h"
#include "storage/mvcc/change_keys.h"

namespace aerolith {

Result<StoredHead> decode_head(std::string_view key, std::string_view row) {
    StoredHead stored;
    stored.commit = TRY(read_version_head(row)).timestamp;
    FieldReader reader(row.substr(VersionHead::kBytes));
    reader(stored.head);
    if (!reader.finish().ok())
        return Error(SqlState::kDataCorrupted, "transaction in the change stream is corrupt");
    stored.bytes = static_cast<std::int64_t>(key.size() + row.size() +
                                             stored.head.chunks * ChangeLog::kChunkBytes);
    return stored;
}

Result<Timestamp> read_heads(MvccStore& store, Timestamp after, Timestamp until,
                             KeyValueBatch& batch) {
    DEBUG_ASSERT(after < until);
    constexpr std::size_t kMaxHeads = 1024;
    const std::string start = change_head_key({after.value + 1});
    const std::string end = change_head_key({until.value + 1});
    batch.clear();
    const auto rows = store.engine().iterate(Family::kRows, start, end, Caching::kNoFill);
    for (rows->seek(start); rows->valid(); rows->next()) {
        batch.add(rows->key(), rows->value());
        if (!batch.full(kMaxHeads)) continue;
        until = TRY(read_version_head(rows->value())).timestamp;
        break;
    }
    TRY(rows->status());
    batch.finish();
    return until;
}

}  // namespace aerolith
