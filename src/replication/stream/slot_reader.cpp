#include "replication/stream/slot_reader.h"

#include "executor/overflow/overflow_reader.h"
#include "executor/rows/change_capture.h"
#include "replication/stream/catalog_history.h"
#include "replication/stream/row_decoder.h"
#include "replication/stream/slot_rows.h"
#include "replication/stream/transaction_catalog.h"
#include "runtime/blocking.h"
#include "storage/spill/spill_space.h"
#include "txn/journal/journals.h"

namespace aerolith {
namespace {

class SlotReader final : public ChangeReader {
  public:
    SlotReader(TransactionManager& transactions, SlotState slot,
               std::shared_ptr<ReadProgress> progress, CancelToken& cancel)
        : transactions_(transactions),
          store_(transactions.store()),
          slot_(std::move(slot)),
          progress_(std::move(progress)),
          cancel_(cancel),
          catalogs_(transactions, slot_.definition.database),
          fetched_(progress_->resolved) {}

    /// Makes catalog() the catalog as of `moment`.
    Status use_catalog(Timestamp moment);

    Result<const StreamTransaction*> next_transaction(Timestamp limit) override;
    Result<const StreamChange*> next_change() override;
    const CatalogPtr& catalog() const override {
        return own_catalog_ ? own_catalog_->current() : catalogs_.current();
    }
    Timestamp resolved() const override { return progress_->resolved; }
    Status wait(std::chrono::milliseconds timeout) override;

  private:
    Status check_retained();
    Status begin(Timestamp commit);
    Status finish();
    Status next_chunk();
    /// Returns the next bytes of the transaction, valid until the next call.
    Result<std::string_view> take(std::size_t size);
    Result<std::string_view> take_string();
    /// Reads one record, and returns whether it has filled change_.
    Result<bool> read_record();
    Result<bool> read_rows(StreamChange::Kind kind, Oid table, bool is_patch = false);
    /// Replaces the references in the rows of change_ by their values.
    Status load_references(std::string_view old_columns);
    /// Turns the old row in `patched_` into the new one, and returns it.
    Result<std::string_view> take_patch();
    Result<bool> read_truncate(std::uint32_t flags);
    Status read_descriptor(ChangeRecordKind kind, Oid oid);
    Result<const ChangeRowDecoder*> decoder_of(Oid table);
    bool is_hidden(const RelationDescriptor& table) const {
        return (table.unlogged || table.kind != RelationKind::kTable) &&
               !slot_.definition.is_internal();
    }
    Error corrupt() const {
        return error(SqlState::kDataCorrupted, "changes of the transaction at {} are corrupt",
                     lsn_text(commit_lsn(transaction_.commit)));
    }

    TransactionManager& transactions_;
    MvccStore& store_;
    const std::uint64_t replacements_ = store_.replacements();
    const SlotState slot_;
    const std::shared_ptr<ReadProgress> progress_;
    CancelToken& cancel_;
    const Pause pause_ = yielding_pause(&cancel_);
    CatalogHistory catalogs_;
    std::unique_ptr<SessionSlot> session_;  // reads large values
    std::map<Oid, ChangeRowDecoder> decoders_;

    std::vector<JournalRecord> heads_;
    std::size_t next_head_ = 0;
    Timestamp fetched_;  // heads_ is complete up to this timestamp
    Timestamp synced_;   // the log is durable up to this timestamp
    std::chrono::milliseconds poll_{1};

    // The current transaction
    bool is_open_ = false;
    StreamTransaction transaction_;
    ChangeHead head_;
    std::unique_ptr<TransactionCatalog> own_catalog_;  // null until a record has a descriptor
    std::uint32_t next_chunk_ = 0;                     // the tail counts as the last chunk
    std::vector<RowReadEntry> chunks_;                 // the last ones that were read
    std::uint32_t first_chunk_ = 0;                    // the number of chunks_[0]
    std::string joined_, patched_;
    std::string old_references_, new_references_;  // of the last kReferences record
    std::string_view rest_;
    StreamChange change_;
};

// Called after each read from the store. Garbage collection follows the slot's row, so the read was complete if that
// row still retains the position.
Status SlotReader::check_retained() {
    if (store_.replacements() != replacements_)
        return Error(SqlState::kSerializationFailure,
                     "cannot continue the change stream: this node's data was replaced by a "
                     "snapshot from another node");
    const SlotState now = TRY(read_slot(store_, slot_.definition.name));
    TRY(check_slot_valid(now));
    if (resolved() < TRY(transactions_.journals().lost_through()))
        return check_slot_valid({.definition = now.definition, .invalidated = true});
    if (now.consistent == slot_.consistent && timestamp_before(now.confirmed) <= resolved())
        return {};
    return error(SqlState::kObjectInUse, "replication slot \"{}\" was advanced by another process",
                 slot_.definition.name);
}

Status SlotReader::use_catalog(Timestamp moment) {
    Result<bool> changed = catalogs_.advance_to(moment);
    if (changed.ok() && !*changed) return {};
    TRY(check_retained());
    TRY(std::move(changed));
    std::erase_if(decoders_, [&](const auto& entry) {
        return catalogs_.current()->relation(entry.first) != entry.second.table();
    });
    return {};
}

Result<const StreamTransaction*> SlotReader::next_transaction(Timestamp limit) {
    constexpr const StreamTransaction* kNone = nullptr;
    TRY(finish());
    for (;;) {
        if (next_head_ == heads_.size()) {
            progress_->resolved = std::max(resolved(), std::min(fetched_, limit));
            const Timestamp until = std::min(limit, transactions_.visible());
            if (until <= fetched_) return kNone;
            TRY(pause_());
            JournalPage page = TRY(transactions_.journals().read_changes(fetched_, until, cancel_));
            heads_ = std::move(page.records);
            fetched_ = page.through;
            next_head_ = 0;
            TRY(catalogs_.search_through(fetched_));
            TRY(check_retained());
            if (heads_.empty()) limit = until;
            continue;
        }
        DEBUG_ASSERT(next_head_ < heads_.size());
        const Timestamp commit = heads_[next_head_].commit;
        progress_->resolved = std::max(resolved(), std::min(Timestamp{commit.value - 1}, limit));
        if (commit > limit) return kNone;
        head_ = TRY(ChangeHead::decode(heads_[next_head_++].value));
        if (head_.database != slot_.definition.database) continue;
        TRY(begin(commit));
        return &std::as_const(transaction_);
    }
}

Status SlotReader::begin(Timestamp commit) {
    DEBUG_ASSERT(!is_open_ && !own_catalog_);
    // A consumer must not receive a transaction that a crash could still undo.
    if ((head_.flags & ChangeHead::kAsynchronous) && commit > synced_) {
        synced_ = transactions_.visible();
        run_blocking(nullptr, [&](std::atomic<bool>&) { store_.sync_log(); });
    }
    transaction_ = {commit, head_.xid, head_.origin.value_or(ChangeOrigin()),
                    (head_.flags & ChangeHead::kNotTransactional) == 0,
                    (head_.flags & ChangeHead::kChangedCatalog) != 0};
    is_open_ = true;
    next_chunk_ = first_chunk_ = 0;
    chunks_.clear();
    old_references_.clear();
    rest_ = {};
    poll_ = std::chrono::milliseconds(1);
    ++progress_->transactions;
    progress_->bytes += head_.bytes();
    // The transaction's table locks have kept the definitions unchanged since its writes.
    return use_catalog({commit.value - 1});
}

Status SlotReader::finish() {
    if (!std::exchange(is_open_, false)) return {};
    if (std::exchange(own_catalog_, nullptr)) decoders_.clear();
    TRY(use_catalog(transaction_.commit));
    progress_->resolved = transaction_.commit;
    return {};
}

Status SlotReader::next_chunk() {
    DEBUG_ASSERT(is_open_);
    const std::uint32_t number = next_chunk_++;
    if (number > head_.chunks) return corrupt();
    rest_ = head_.tail;
    if (number == head_.chunks) return {};
    TRY(pause_());
    const JournalRecord& head = heads_[next_head_ - 1];
    if (number - first_chunk_ == chunks_.size()) {
        chunks_ = TRY(transactions_.journals().read_chunks(head, head_.id, number, cancel_));
        first_chunk_ = number;
    }
    if (chunks_.empty() ||
        chunks_[number - first_chunk_].key != change_chunk_key(head.group, head_.id, number)) {
        TRY(check_retained());
        return corrupt();
    }
    rest_ = chunks_[number - first_chunk_].row;
    return {};
}

Result<std::string_view> SlotReader::take(std::size_t size) {
    joined_.clear();
    while (rest_.size() < size) {
        joined_ += rest_;
        size -= rest_.size();
        TRY(next_chunk());
    }
    const std::string_view last = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return joined_.empty() ? last : std::string_view(joined_ += last);
}

Result<std::string_view> SlotReader::take_string() {
    return take(load_little<std::uint32_t>(TRY(take(sizeof(std::uint32_t))).data()));
}

Result<const StreamChange*> SlotReader::next_change() {
    while (is_open_) {
        if (rest_.empty())
            TRY(next_chunk_ > head_.chunks ? finish() : next_chunk());
        else if (TRY(read_record()))
            return &std::as_const(change_);
    }
    return static_cast<const StreamChange*>(nullptr);
}

Result<bool> SlotReader::read_record() {
    DEBUG_ASSERT(is_open_ && !rest_.empty());
    const std::string_view start = TRY(take(1 + sizeof(std::uint32_t)));
    const auto number = load_little<std::uint32_t>(start.data() + 1);
    switch (const auto kind = static_cast<ChangeRecordKind>(start[0])) {
        case ChangeRecordKind::kInsert:
            return read_rows(StreamChange::Kind::kInsert, number);
        case ChangeRecordKind::kUpdate:
        case ChangeRecordKind::kPatch:
            return read_rows(StreamChange::Kind::kUpdate, number, kind == ChangeRecordKind::kPatch);
        case ChangeRecordKind::kDelete:
            return read_rows(StreamChange::Kind::kDelete, number);
        case ChangeRecordKind::kReferences:
            old_references_ = TRY(take_string());
            new_references_ = TRY(take_string());
            return false;
        case ChangeRecordKind::kTruncate:
            return read_truncate(number);
        case ChangeRecordKind::kMessage:
            change_.kind = StreamChange::Kind::kMessage;
            change_.prefix = TRY(take_string());
            change_.content = TRY(take_string());
            return true;
        case ChangeRecordKind::kConversion: {
            ByteReader columns(TRY(take_string()));
            while (!columns.at_end())
                transaction_.converted[number].insert(TRY(columns.get<std::int16_t>()));
            return false;
        }
        case ChangeRecordKind::kDefinition:
        case ChangeRecordKind::kType:
        case ChangeRecordKind::kRowType:
        case ChangeRecordKind::kSchema:
        case ChangeRecordKind::kPublication:
            TRY(read_descriptor(kind, number));
            return false;
    }
    return corrupt();
}

Result<bool> SlotReader::read_rows(StreamChange::Kind kind, Oid table, bool is_patch) {
    const ChangeRowDecoder& decoder = *TRY(decoder_of(table));
    const bool is_shown = !is_hidden(*decoder.table());
    if (kind != StreamChange::Kind::kInsert) {
        const std::string_view row = TRY(take_string());
        if (is_patch) patched_ = row;
        if (is_shown) TRY(decoder.decode(row, change_.old_row));
    }
    if (kind != StreamChange::Kind::kDelete) {
        const std::string_view row = TRY(is_patch ? take_patch() : take_string());
        if (is_shown) TRY(decoder.decode(row, change_.new_row));
    }
    change_.kind = kind;
    change_.table = decoder.table();
    const std::string old_columns = std::exchange(old_references_, {});
    if (!is_shown || old_columns.empty()) return is_shown;
    Status loaded = load_references(old_columns);
    TRY(check_retained());
    TRY(std::move(loaded));
    return true;
}

// The slot holds the GC horizon of the table's large values back, so this needs no snapshot of its own.
Status SlotReader::load_references(std::string_view old_columns) {
    if (!session_) session_ = transactions_.attach_session(0, &cancel_);
    const auto transaction = transactions_.begin(*session_, {.read_only = true});
    const auto format = table_format(change_.table);
    OverflowReader reader(*format, {}, *transaction);
    const Snapshot before{{transaction_.commit.value - 1}, 0};
    const auto value_in = [&](ChangeRow& row, ByteReader& numbers) -> Result<Value*> {
        const auto position = static_cast<std::size_t>(TRY(numbers.get<std::int16_t>())) - 1;
        if (position >= row.size() || row[position].is_null()) return corrupt();
        return &row[position];
    };
    for (ByteReader numbers(old_columns); !numbers.at_end();) {
        std::string bytes;
        Value& value = *TRY(value_in(change_.old_row, numbers));
        if (!ValueReference::matches(value.as<std::string_view>())) return corrupt();
        TRY(reader.read_value(ValueReference::decode(value.as<std::string_view>()), nullptr, before,
                              bytes));
        value = Value::of<std::string_view>(value.type(), bytes);
    }
    for (ByteReader numbers(new_references_); !numbers.at_end();) {
        ByteReader same = numbers;
        *TRY(value_in(change_.new_row, numbers)) = *TRY(value_in(change_.old_row, same));
    }
    return {};
}

Result<std::string_view> SlotReader::take_patch() {
    const char* const shared = TRY(take(2 * sizeof(std::uint32_t))).data();
    const std::size_t leading = load_little<std::uint32_t>(shared);
    const std::size_t trailing = load_little<std::uint32_t>(shared + sizeof(std::uint32_t));
    if (leading + trailing > patched_.size()) return corrupt();
    const std::string_view middle = TRY(take_string());
    return std::string_view(
        patched_.replace(leading, patched_.size() - leading - trailing, middle));
}

Result<bool> SlotReader::read_truncate(std::uint32_t flags) {
    change_.kind = StreamChange::Kind::kTruncate;
    change_.cascade = (flags & kTruncateCascades) != 0;
    change_.restart_identity = (flags & kTruncateRestartsIdentity) != 0;
    change_.truncated.clear();
    ByteReader oids(TRY(take_string()));
    while (!oids.at_end()) {
        const Oid table = TRY(oids.get<Oid>());
        if (const ChangeRowDecoder* decoder = TRY(decoder_of(table)); !is_hidden(*decoder->table()))
            change_.truncated.push_back(decoder->table());
    }
    return !change_.truncated.empty();
}

Status SlotReader::read_descriptor(ChangeRecordKind kind, Oid oid) {
    if (!own_catalog_) {
        CatalogPtr before = catalogs_.current();
        TRY(use_catalog(transaction_.commit));
        own_catalog_ =
            std::make_unique<TransactionCatalog>(std::move(before), *catalogs_.current());
    }
    decoders_.erase(oid);
    return own_catalog_->apply(kind, oid, TRY(take_string()));
}

Result<const ChangeRowDecoder*> SlotReader::decoder_of(Oid table) {
    auto found = decoders_.find(table);
    if (found == decoders_.end()) {
        RelationPtr known = catalog()->relation(table);
        if (!known) return corrupt();
        found = decoders_.emplace(table, TRY(ChangeRowDecoder::of(std::move(known)))).first;
    }
    return &std::as_const(found->second);
}

// Polling keeps wake-ups off the commit path, and lets a busy stream be read in batches.
Status SlotReader::wait(std::chrono::milliseconds timeout) {
    constexpr std::chrono::milliseconds kMaxPoll{16};
    const Deadline deadline = Deadline::after(timeout);
    while (next_head_ == heads_.size() &&
           !transactions_.journals().expects_changes_after(fetched_, transactions_.visible()) &&
           !deadline.passed() && !cancel_.is_cancelled()) {
        Event never;
        (void)aerolith::wait(never, earlier(deadline, Deadline::after(poll_)), &cancel_);
        poll_ = std::min(2 * poll_, kMaxPoll);
    }
    return cancel_.check();
}

}  // namespace

Result<std::unique_ptr<ChangeReader>> open_slot_reader(TransactionManager& transactions,
                                                       const SlotState& slot,
                                                       std::shared_ptr<ReadProgress> progress,
                                                       CancelToken& cancel) {
    const Timestamp start = progress->resolved;
    auto reader = std::make_unique<SlotReader>(transactions, slot, std::move(progress), cancel);
    TRY(reader->use_catalog(start));
    return std::unique_ptr<ChangeReader>(std::move(reader));
}

}  // namespace aerolith
