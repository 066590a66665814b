#include "ddl/alter_table/table_copy.h"

#include "ddl/access/scoped_role_switch.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/bulk/table_job.h"
#include "ddl/indexes/index_build.h"
#include "executor/overflow/stored_pieces.h"
#include "executor/rows/table_format.h"
#include "runtime/clock.h"
#include "runtime/failpoint.h"
#include "txn/transaction_manager.h"

namespace aerolith {

/// Adds those of `keys` that have a row to `batch`.
static Status read_rows(const std::vector<std::string>& keys, const Snapshot& snapshot,
                        Transaction& transaction, EvalContext& eval, KeyValueBatch& batch) {
    const std::vector<std::string_view> views(keys.begin(), keys.end());
    ReadBatcher batcher;
    RowBuffer row;
    for (std::size_t i = 0; i < views.size(); ++i) {
        TRY(eval.check_interrupts());
        if (TRY(transaction.get(snapshot, views[i], row, &batcher,
                                std::span(views).subspan(i + 1))))
            batch.add(views[i], row.view());
    }
    return {};
}
namespace {

/// The size limits of one copy transaction.
constexpr std::size_t kMaxRows = 2'000, kMaxBytes = 8u << 20;
/// The limit in single-node mode while no other transaction commits. A batch this large is written directly to the
/// store's files, but occupies the log for longer.
constexpr std::size_t kMaxBytesAlone = 48u << 20;
/// After this long the copy catches up and advances its snapshot, so that old row versions do not pile up.
constexpr std::int64_t kSliceNanos = 5'000'000'000;

}  // namespace

TableCopy::TableCopy(const RelationPtr& from, const RelationPtr& to, const NewValues& values,
                     IndexId places, Position from_position, StatementContext& context,
                     DurableJob& job)
    : from_(from),
      to_(to),
      values_(values),
      places_(places),
      context_(context),
      job_(job),
      slot_(context.storage().transactions().attach_session(context.eval().backend_pid(),
                                                            &context.cancel_token())),
      position_(std::move(from_position)) {
    if (position_.key.empty()) position_.key = index_prefix(from->storage);
    set_estimated_row_total(*from, context.catalog(), context.storage(), context.cancel_token(),
                            job.shown());
    expected_ = job.shown().record().total;
}

void TableCopy::follow(IndexId journal) {
    journals_.push_back({ChangeJournal(journal, from_->storage)});
    noted_ = 0;
}

std::string TableCopy::place_key(std::string_view row_key) const {
    std::string key = index_prefix(places_);
    key += row_key.substr(key.size());
    return key;
}

/// A transaction reported as failed may have committed anyway, so remove any copied rows past the position.
Status TableCopy::resume() {
    seen_.reset();
    for (Source& source : journals_) source.is_new = true;
    rows_ = TRY(AlteredRows::make(from_, to_, values_, context_));
    const std::string prefix = index_prefix(from_->storage);
    Transaction& transaction = context_.transaction();
    const Snapshot now = TRY(transaction.begin_statement());
    const std::string first = place_key(position_.key);
    const std::string end = KeySpan::of_prefix(index_prefix(places_)).end;
    auto cursor = TRY(transaction.scan(now, {first, end}));
    for (KeyValueBatch batch;;) {
        TRY(cursor->next(batch, kVectorSize));
        if (batch.empty()) return {};
        Keys keys;
        for (std::size_t i = 0; i < batch.size(); ++i)
            keys.push_back(prefix + std::string(batch.key(i).substr(prefix.size())));
        TRY(remove(keys));
    }
}

Status TableCopy::write(const std::function<Status(ExecContext&)>& work) {
    if (StorageMeter* own = context_.transaction().session().storage_meter; own && !meter_)
        slot_->storage_meter = (meter_ = own->make_sibling()).get();
    const std::unique_ptr<Transaction> transaction =
        context_.storage().transactions().begin(*slot_);
    const Snapshot snapshot = TRY(transaction->begin_statement());
    const std::unique_ptr<ExecContext> own = context_.make_exec_context();
    ExecContext exec{*transaction, snapshot, context_.eval(), own->temp, {context_.row_ids()}};
    exec.session.catalog = own->session.catalog;
    exec.node.cluster = own->node.cluster;
    TRY(work(exec));
    TRY(job_.guard(exec.transaction));
    if (meter_) TRY(meter_->check(*transaction, StorageMeter::Point::kCommit));
    return transaction->commit();
}

Status TableCopy::copy_time_slice(const std::function<Status(const Position&)>& reached) {
    const std::int64_t begin = system_clock().monotonic_nanos();
    const std::string end = KeySpan::of_prefix(index_prefix(from_->storage)).end;
    auto rows = TRY(context_.transaction().scan(*seen_, {position_.key, end}));
    while (!has_all_rows_ && system_clock().monotonic_nanos() - begin < kSliceNanos) {
        TRY(copy_next(*rows));
        TRY(reached(position_));
        TRY(failpoint("table_copy.batch_written", context_.cancel_token()));
    }
    return {};
}

Status TableCopy::copy_next(ScanCursor& rows) {
    std::string next = position_.key;
    bool is_last = false;
    std::size_t copied = 0;
    // A short row may have a reference to a large value.
    const std::size_t batch_rows =
        TRY(has_large_values(*from_, context_.transaction(), *seen_)) ? 16 : kVectorSize;
    TRY(write([&](ExecContext& exec) -> Status {
        const ScopedRoleSwitch owner(to_->owner, context_);
        TableWriter writer(to_, exec);
        KeyValueBatch batch;
        batch.read_once();
        const auto has_room = [&] {
            const std::size_t bytes = exec.transaction.write_bytes();
            if (copied < kMaxRows && bytes < kMaxBytes) return true;
            NodeStorage& node = context_.storage();
            return !node.cluster() && node.transactions().visible() == exec.snapshot.timestamp &&
                   copied < position_.rows && bytes < kMaxBytesAlone;
        };
        while (has_room()) {
            TRY(context_.eval().check_interrupts());
            TRY(rows.next(batch, batch_rows));
            is_last = batch.empty();
            if (is_last) break;
            TRY(add(batch, exec, writer));
            next.assign(batch.key(batch.size() - 1)).push_back('\0');
            copied += batch.size();
        }
        return {};
    }));
    position_ = {std::move(next), position_.rows + copied};
    has_all_rows_ = is_last;
    job_.shown().progress(position_.rows, std::max(position_.rows, expected_));
    return {};
}

Result<std::size_t> TableCopy::read_changes(const std::optional<Snapshot>& since,
                                            const std::function<Status(const Keys&)>& each) {
    std::size_t last = 0;
    for (const Source& source : journals_)
        last = TRY(source.journal.read(context_.transaction(),
                                       source.is_new ? std::optional<Snapshot>() : since, *seen_,
                                       each));
    return last;
}

Result<std::size_t> TableCopy::catch_up() {
    Transaction& transaction = context_.transaction();
    const std::optional<Snapshot> before = std::exchange(seen_, TRY(transaction.begin_statement()));
    transaction.pin(*seen_);
    std::size_t changed = 0;
    // Remove all changed rows before adding any back: a row may have taken over another row's unique key.
    noted_ = TRY(read_changes(before, [&](const Keys& keys) {
        changed += keys.size();
        return remove(keys);
    }));
    if (changed > 0) TRY(read_changes(before, [&](const Keys& keys) { return recopy_rows(keys); }));
    if (before) transaction.unpin(*before);
    journals_.erase(journals_.begin(), journals_.end() - 1);
    journals_.back().is_new = false;
    return changed;
}

/// Copies changed rows again if they still exist and are in the copied range. Skips a row that was already added back
/// because two journals list it.
Status TableCopy::recopy_rows(const Keys& changed) {
    KeyValueBatch batch;
    RowBuffer row;
    Keys keys;
    TRY(write([&](ExecContext& exec) -> Status {
        for (const std::string& key : changed) {
            if (!has_all_rows_ && key >= position_.key) break;
            if (!TRY(exec.transaction.get(exec.snapshot, place_key(key), row))) keys.push_back(key);
        }
        return {};
    }));
    TRY(read_rows(keys, *seen_, context_.transaction(), context_.eval(), batch));
    batch.finish();
    if (batch.empty()) return {};
    return write([&](ExecContext& exec) {
        const ScopedRoleSwitch owner(to_->owner, context_);
        TableWriter writer(to_, exec);
        return add(batch, exec, writer);
    });
}

Status TableCopy::add(const KeyValueBatch& rows, ExecContext& exec, TableWriter& writer) {
    const auto copy = [&](const Chunk& old, const std::string_view* keys) -> Status {
        Chunk converted;
        {
            const ScopedRoleSwitch author(caller_, context_, kRestrictedOperation,
                                          ScopedRoleSwitch::SearchPath::kKept);
            converted = TRY(rows_->convert(old));
            TRY(rows_->check(converted));
        }
        std::vector<std::string_view> places;
        Status inserted = writer.insert(converted, &places);
        if (!inserted.ok()) return as_index_build_error(inserted.take_error(), *to_, context_);
        for (std::size_t i = 0; i < old.size; ++i)
            TRY(exec.transaction.put(place_key(keys[i]), places[i], PutKind::kInsertNew));
        return {};
    };
    return decode_live(*table_format(from_), rows, *seen_, context_.transaction(), copy,
                       rows.short_loan());
}

Status TableCopy::remove(const Keys& keys) {
    return write([&](ExecContext& exec) -> Status {
        Transaction& transaction = exec.transaction;
        RowBuffer row;
        Keys copied, places;
        for (const std::string& key : keys) {
            // These rows are scattered, so each lookup may need a disk read.
            TRY(context_.eval().check_interrupts());
            std::string place = place_key(key);
            if (!TRY(transaction.get(exec.snapshot, place, row))) continue;
            copied.emplace_back(row.view());
            places.push_back(std::move(place));
        }
        KeyValueBatch batch;
        TRY(read_rows(copied, exec.snapshot, transaction, context_.eval(), batch));
        if (batch.pending() < copied.size())
            return Error(SqlState::kDataCorrupted,
                         "online table rewrite could not find a row that it had already copied");
        batch.finish();
        if (batch.empty()) return {};
        const ScopedRoleSwitch owner(to_->owner, context_);
        TableWriter writer(to_, exec);
        for (const std::string& place : places) TRY(transaction.erase(place));
        return decode_live(writer.format(), batch, exec.snapshot, transaction,
                           [&](const Chunk& rows, const std::string_view* row_keys) -> Status {
                               for (std::size_t i = 0; i < rows.size; ++i)
                                   TRY(writer.erase(row_keys[i], rows, i));
                               return {};
                           });
    });
}

}  // namespace aerolith
