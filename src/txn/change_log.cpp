// ChangeLog, and the Transaction methods that decide whether changes are recorded.
#include "txn/change_log.h"

#include "storage/encoding/fields.h"
#include "storage/mvcc/journal_keys.h"
#include "storage/mvcc/ledger_keys.h"
#include "storage/mvcc/mvcc_store.h"
#include "txn/cleanup/slot_holds.h"
#include "txn/gateway/commit_groups.h"
#include "txn/transaction_manager.h"
#include "txn/writes/write_set.h"

namespace aerolith {

Status ChangeLog::append(std::string_view bytes) {
    constexpr std::size_t kInitialBytes = 1000;
    for (;;) {
        if (!tail_) {
            tail_ = std::make_shared<std::string>();
            tail_->reserve(chunks_ == 0 ? kInitialBytes : ChangeHead::kChunkBytes);
        }
        const std::string_view fitting = bytes.substr(0, ChangeHead::kChunkBytes - tail_->size());
        tail_->append(fitting);
        bytes.remove_prefix(fitting.size());
        if (bytes.empty()) return {};
        const Oid database = transaction_.session().locks().database;
        TRY(transaction_.put(target_ == Target::kLedger
                                 ? ledger_chunk_key(database, id(), chunks_)
                                 : change_chunk_key(kSystemGroup, id(), chunks_),
                             *tail_, PutKind::kInsertNew));
        ++chunks_;
        tail_.reset();  // a savepoint may still need its bytes
    }
}

void ChangeLog::undo_after(const Mark& mark) {
    tail_ = mark.tail;
    if (tail_) tail_->resize(mark.size);
    chunks_ = mark.chunks;
    defined_at_.clear();
}

bool ChangeLog::needs_definition(Oid object) {
    const std::uint64_t written = transaction_.catalog_write_bytes();
    return written != 0 && std::exchange(defined_at_[object], written) != written;
}

std::string ChangeLog::id() const {
    return with_big_endian({}, static_cast<std::uint64_t>(transaction_.start_wall_micros()),
                           static_cast<std::uint32_t>(transaction_.session().process_id()),
                           transaction_.transaction_id());
}

std::string ChangeLog::head() const {
    const std::string chunk_id = chunks_ > 0 ? id() : std::string();
    return encode_fields(ChangeHead{transaction_.session().locks().database,
                                    transaction_.transaction_id(), flags, origin, chunks_, chunk_id,
                                    tail_ ? *tail_ : std::string_view()});
}

std::uint64_t Transaction::catalog_write_bytes() const {
    return write_set_ ? write_set_->content_bytes(WriteSet::Part::kCatalog) : 0;
}

ChangeLog& Transaction::change_log() {
    if (!change_log_) change_log_ = std::make_unique<ChangeLog>(*this, ChangeLog::Target::kStream);
    return *change_log_;
}

Result<ChangeLog*> Transaction::ledger_log() {
    TRY(ensure_writable());
    if (!ledger_log_) ledger_log_ = std::make_unique<ChangeLog>(*this, ChangeLog::Target::kLedger);
    return ledger_log_.get();
}

Result<bool> Transaction::database_has_slot() {
    // With commit groups, the store does not track changes by index, but the system group rarely commits.
    const CommitGroups* groups = manager_.rows_.groups();
    const Timestamp now = groups ? groups->host().find(kSystemGroup)->visible() : visible();
    if (groups ? now != session_.slots_read_at_
               : manager_.store_.may_have_changed(kSlotIndexPrefix, session_.slots_read_at_)) {
        std::optional<RecordedTables> tables;
        for (const SlotHold& hold : TRY(read_slot_holds(manager_.store_))) {
            if (!hold.after || hold.database != session_.locks_.database) continue;
            if (!tables) tables = hold.tables;
            tables->add(hold.tables);
        }
        session_.recorded_tables_ = std::move(tables);
        session_.slots_read_at_ = now;
    }
    return session_.recorded_tables_.has_value();
}

bool Transaction::records_rows_of(Oid table) const {
    DEBUG_ASSERT(recording_.records);
    const std::optional<RecordedTables>& tables = session_.recorded_tables_;
    return !tables || tables->contains(table) || catalog_write_bytes() != 0;
}

bool Transaction::records_published_rows() const {
    return session_.recorded_tables_ && session_.recorded_tables_->published;
}

Status Transaction::decide_recording(Oid table) {
    bool records = TRY(database_has_slot());
    if (!records && (table == kUnrecordedChangesLock || catalog_write_bytes() != 0)) {
        TRY(lock_relation(kUnrecordedChangesLock, RelationLockMode::kRowExclusive));
        records = TRY(database_has_slot());
    }
    if (records) TRY(ensure_writable());
    recording_ = {table, records};
    return {};
}

Status Transaction::seal_changes(bool synchronous) {
    if (ledger_log_ && !ledger_log_->empty()) ledger_head_ = ledger_log_->head();
    if (!change_head_.empty()) return {};
    // Background work, such as automatic ANALYZE, has no process ID.
    const bool has_ddl = catalog_write_bytes() != 0 && session_.process_id() != 0;
    if ((!change_log_ || change_log_->empty()) && !(has_ddl && TRY(database_has_slot()))) return {};
    if (has_ddl) change_log().flags |= ChangeHead::kChangedCatalog;
    if (!synchronous) change_log().flags |= ChangeHead::kAsynchronous;
    change_head_ = change_log().head();
    return {};
}

}  // namespace aerolith
