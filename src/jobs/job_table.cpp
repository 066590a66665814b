#include "jobs/job_table.h"

#include "storage/encoding/fields.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {
namespace {

constexpr std::uint8_t kFormat = 1;

std::string prefix() {
    std::string key;
    append_big(key, kJobIndex);
    return key;
}

std::string key_of(std::uint64_t number) {
    std::string key = prefix();
    append_big(key, number);
    return key;
}

}  // namespace

Result<StoredJob> decode_stored_job(std::string_view row) {
    FieldReader reader(row);
    std::uint8_t format = 0;
    StoredJob job;
    reader(format, job);
    if (format == kFormat && reader.finish().ok()) return job;
    return Error(SqlState::kDataCorrupted, "could not decode a stored job: the record is corrupt");
}

Result<std::vector<StoredJob>> JobTable::list() const {
    const KeySpan span = KeySpan::of_prefix(prefix());
    std::vector<StoredJob> jobs;
    const auto rows = transactions_.store().engine().iterate(Family::kRows, span.start, span.end);
    for (rows->seek(span.start); rows->valid(); rows->next())
        if (!TRY(read_version_head(rows->value())).deleted)
            jobs.push_back(TRY(decode_stored_job(rows->value().substr(VersionHead::kBytes))));
    TRY(rows->status());
    return jobs;
}

Result<std::optional<StoredJob>> JobTable::hold(Transaction& transaction, std::uint64_t number,
                                                RowLockMode mode) {
    const std::string key = key_of(number);
    TRY(transaction.lock_row(key, mode));
    RowBuffer row;
    if (!TRY(transaction.latest(key, row)).exists()) return std::optional<StoredJob>();
    return std::optional(TRY(decode_stored_job(row.view())));
}

Status JobTable::change(Transaction& transaction, std::uint64_t number, const Change& change) {
    std::optional<StoredJob> job = TRY(hold(transaction, number, RowLockMode::kUpdate));
    const bool was_there = job.has_value();
    TRY(change(job));
    if (!job) return was_there ? transaction.erase(key_of(number)) : Status();
    return transaction.put(key_of(number), encode_fields(kFormat, *job), PutKind::kReplace);
}

Status JobTable::change(std::uint64_t number, const Change& how, CancelToken* cancel) const {
    constexpr int kMaxRuns = 10;
    const std::unique_ptr<SessionSlot> slot = transactions_.attach_session(0, cancel);
    const auto run = [&]() -> Status {
        const std::unique_ptr<Transaction> transaction = transactions_.begin(*slot);
        TRY(transaction->begin_statement());
        TRY(change(*transaction, number, how));
        return transaction->commit();
    };
    for (int runs = 1;; ++runs) {
        Status done = run();
        if (done.ok() || done.error().state() != SqlState::kSerializationFailure ||
            runs == kMaxRuns)
            return done;
    }
}

}  // namespace aerolith
