#include "txn/cleanup/retention.h"

#include "storage/encoding/fields.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {
namespace {

using std::chrono::milliseconds;

struct RetentionRow {
    std::int64_t millis = 0, millis_before = 0;
    Timestamp since_before;
    Oid slots_of = kInvalidOid;

    void fields(auto& archive) { archive(millis, millis_before, since_before, slots_of); }

    Timestamp since(Timestamp commit) const {
        if (millis_before == 0) return commit;
        return Retention{.length = milliseconds(millis_before), .since = since_before}.horizon(
            commit);
    }
};

Result<RetentionRow> decode_row(std::string_view bytes) {
    RetentionRow row;
    FieldReader reader(bytes);
    reader(row);
    if (reader.finish().ok()) return row;
    return Error(SqlState::kDataCorrupted, "stored retention setting is corrupt");
}

std::string key_of(std::initializer_list<std::uint32_t> numbers) {
    std::string key;
    for (const std::uint32_t number : numbers) append_big(key, number);
    return key;
}

}  // namespace

Timestamp Retention::horizon(Timestamp newest_commit) const {
    const std::int64_t oldest =
        newest_commit.wall_micros() - std::chrono::microseconds(length).count();
    return std::max(since, Timestamp::start_of_millisecond(std::max<std::int64_t>(oldest, 0)));
}

Result<bool> has_retention(Transaction& transaction, Oid database, std::uint32_t index) {
    RowBuffer row;
    return TRY(transaction.latest(key_of({kRetentionIndex, database, index}), row)).exists();
}

Status set_retention(Transaction& transaction, Oid database, std::uint32_t index,
                     milliseconds length) {
    const std::string key = key_of({kRetentionIndex, database, index});
    RowBuffer stored;
    const LatestVersion version = TRY(transaction.latest(key, stored));
    RetentionRow row = version.exists() ? TRY(decode_row(stored.view())) : RetentionRow();
    if (row.millis == length.count()) return {};
    if (version.exists() && version.source == LatestVersion::Source::kCommitted)
        row = {.millis_before = row.millis, .since_before = row.since(version.commit)};
    row.millis = length.count();
    TRY(transaction.lock_row(key, RowLockMode::kUpdate));
    if (row.millis == 0) return transaction.erase(key);
    return transaction.put(key, encode_fields(row), PutKind::kReplace);
}

Result<bool> retain_for_slots(Transaction& transaction, Oid database, std::uint32_t index) {
    if (TRY(has_retention(transaction, kInvalidOid, index))) return true;
    const std::string key = key_of({kRetentionIndex, kInvalidOid, index});
    if (TRY(transaction.lock_row(key, RowLockMode::kUpdate, WaitPolicy::kNoWait)) ==
        LockOutcome::kNotAvailable)
        return false;
    RetentionRow row;
    row.millis = 1;
    row.slots_of = database;
    TRY(transaction.put(key, encode_fields(row), PutKind::kReplace));
    return true;
}

bool is_valid_retention_row(std::string_view row) {
    return decode_row(row).ok();
}

Result<std::vector<Retention>> read_retentions(MvccStore& store) {
    const KeySpan span = KeySpan::of_prefix(key_of({kRetentionIndex}));
    std::vector<Retention> all;
    const auto rows = store.engine().iterate(Family::kRows, span.start, span.end);
    for (rows->seek(span.start); rows->valid(); rows->next()) {
        const VersionHead head = TRY(read_version_head(rows->value()));
        if (head.deleted || rows->key().size() != 3 * sizeof(std::uint32_t)) continue;
        const RetentionRow row = TRY(decode_row(rows->value().substr(VersionHead::kBytes)));
        all.push_back({load_big<Oid>(rows->key().data() + 4),
                       load_big<std::uint32_t>(rows->key().data() + 8), milliseconds(row.millis),
                       row.since(head.timestamp), row.slots_of});
    }
    TRY(rows->status());
    return all;
}

}  // namespace aerolith
