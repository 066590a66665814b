#include "executor/rows/table_writer.h"

#include "catalog/cold_rows.h"
#include "catalog/endorsed_tables.h"
#include "catalog/key_equality.h"
#include "common/clip_text.h"
#include "executor/counts/transaction_counts.h"
#include "executor/foreign_keys/foreign_keys.h"
#include "executor/rows/assign_storages.h"
#include "executor/rows/change_capture.h"
#include "executor/rows/current_layout.h"
#include "executor/rows/error_places.h"
#include "executor/rows/ledger_capture.h"
#include "executor/rows/ordered_writer.h"
#include "executor/rows/temporary_writes.h"
#include "executor/triggers/trigger_batch.h"
#include "planner/logical/comparisons.h"
#include "txn/writes/key_size.h"
#include "types/large_value.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

/// A variable or a cursor can hold a composite value across ALTER TYPE. Once stored, that value could not be read.
Status check_composite_columns(const TableFormat& format, const IndexedRow& row) {
    for (const TableFormat::LargeColumn& column : format.large_columns()) {
        const Oid type = format.table().column(column.number).type.oid;
        if (type < kFirstUserOid || !column.position) continue;
        const TypeInfo& info = type_info(base_type({type}).oid);
        const Vector& values = row.rows.columns[*column.position];
        if ((info.kind != 'c' && !info.is_array() && info.category != 'R') ||
            values.is_null(row.row))
            continue;
        const Datum value = values.at(row.row);
        if (!ValueReference::matches(value.as<std::string_view>()))
            TRY(check_current_layout(type, value));
    }
    return {};
}

bool are_ascending(const std::vector<std::string_view>& keys) {
    return std::ranges::adjacent_find(keys, std::greater_equal<>()) == keys.end();
}

bool are_distinct(std::vector<std::string_view> keys) {
    std::ranges::sort(keys);
    return are_ascending(keys);
}

/// Stands for the storage key of a row that has none yet, where only the keys of unique entries are needed.
const std::string kAnyKey = index_prefix(0);

bool is_arbiter(const IndexDescriptor& index, const std::vector<Oid>& arbiters) {
    return index.unique && (arbiters.empty() || std::ranges::count(arbiters, index.oid) > 0);
}

/// Returns the key that an arbiter has for a proposed row.
const std::string& arbiter_key(const TableWriter::Conflict& conflict) {
    return conflict.entry_key.empty() ? conflict.row_key : conflict.entry_key;
}

/// Implements TableWriter::find_conflict() for an index with opaque columns, whose writer is among `writers`.
Result<std::optional<TableWriter::Conflict>> find_opaque_conflict(
    const IndexDescriptor& index, const TableFormat::Entry& entry,
    std::span<const std::unique_ptr<IndexWriter>> writers) {
    for (const auto& writer : writers) {
        auto* ordered = dynamic_cast<OrderedWriter*>(writer.get());
        OpaqueKeyChecker* keys = ordered ? ordered->opaque_keys_of(index) : nullptr;
        if (!keys) continue;
        if (const auto other = TRY(keys->find_duplicate(entry)))
            return std::optional(TableWriter::Conflict{&index, other->row_key, other->entry_key});
    }
    return std::optional<TableWriter::Conflict>();
}

}  // namespace

std::string failing_row(const Chunk& rows, std::size_t row, const FormatSettings& settings) {
    std::string text = "(";
    for (std::size_t i = 0; i < rows.columns.size(); ++i) {
        if (i) text += ", ";
        std::string value = value_text(rows.columns[i], row, settings);
        text += value.size() > 64 ? std::string(clip_text(value, 64)) + "..." : value;
    }
    return text + ")";
}

TableWriter::TableWriter(const RelationPtr& table, ExecContext& context)
    : format_(table_format(table)),
      context_(context),
      index_keys_(table, context),
      claims_(*format_, context.transaction),
      overflow_(*format_, context) {
    assign_storages(*table, context.transaction);
    for (const IndexDescriptor& index : format_->table().indexes) {
        if (index.storage == table->storage) continue;
        indexes_.push_back(make_index_writer(indexed(), index));
        if (index.unique) unique_.push_back(&index);
    }
}

/// Returns the primary key index, whose entries are the table's rows, or nullptr.
const IndexDescriptor* TableWriter::key_index() const {
    for (const IndexDescriptor& index : format_->table().indexes) {
        if (index.storage == format_->table().storage) return &index;
    }
    return nullptr;
}

Error TableWriter::duplicate_row(const IndexedRow& row) {
    return OrderedWriter(indexed(), *key_index()).duplicate(row, {});
}

Result<std::optional<TableWriter::Conflict>> TableWriter::find_conflict(
    const Chunk& rows, std::size_t row, const std::vector<Oid>& indexes,
    std::optional<RowLockMode> others) {
    for (const IndexDescriptor& index : format_->table().indexes) {
        if (!is_arbiter(index, indexes)) continue;
        Conflict conflict{&index, {}, {}};
        if (index.storage == format_->table().storage) {
            format_->encode_key(rows, row, 0, conflict.row_key);
            // The key is needed whether or not it has a row, so one request suffices.
            if (others) TRY(context_.transaction.lock_row(conflict.row_key, *others));
            // A trigger may have deleted the row since prelock_conflicts().
            const bool is_known =
                known_ && known_->rows.contains(conflict.row_key) &&
                !context_.transaction.has_written_in(KeySpan::of_key(conflict.row_key));
            if (is_known || TRY(claims_.row_taken(conflict.row_key)))
                return std::optional(std::move(conflict));
            continue;
        }
        IndexKeys::Values computed = TRY(index_keys_.compute(index, rows, row));
        if (!computed.included) continue;
        TableFormat::Entry entry =
            format_->index_entry(index, rows, row, index_prefix(0), computed.values);
        if (has_opaque_unique_key(index)) {
            if (auto found = TRY(find_opaque_conflict(index, entry, indexes_))) return found;
        }
        if (!entry.unique) continue;
        conflict.entry_key = std::move(entry.key);
        if (known_ && known_->entries.contains(conflict.entry_key)) {
            conflict.row_key = known_->entries[conflict.entry_key];
            if (TRY(persists(conflict))) return std::optional(std::move(conflict));
        }
        if (TRY(claims_.entry_taken(conflict.entry_key, conflict.row_key)))
            return std::optional(std::move(conflict));
    }
    return std::optional<Conflict>();
}

Result<bool> TableWriter::persists(const Conflict& conflict) {
    const std::string& key = arbiter_key(conflict);
    Transaction& transaction = context_.transaction;
    const bool is_known =
        known_ && known_->entries.contains(key) && known_->entries[key] == conflict.row_key;
    const LatestVersion latest = TRY(is_known ? transaction.latest(key, buffer_, known_->versions)
                                              : transaction.latest(key, buffer_));
    if (!latest.exists()) return false;
    return conflict.entry_key.empty() ||
           TRY(format_->row_key_of(key, buffer_.view())) == conflict.row_key;
}

Result<std::vector<std::string_view>> TableWriter::new_keys(const Chunk& rows) {
    key_bytes_.clear();
    std::vector<std::size_t> ends;
    std::int64_t row_id = 0;
    // An endorser must get the same ids, although its batches can have other sizes.
    const std::size_t batch = is_endorsed(format_->table()) ? 1 : kVectorSize;
    for (std::size_t row = 0; row < rows.size; ++row) {
        if (format_->has_hidden_key() && (batch == 1 || row % kVectorSize == 0))
            row_id = TRY(context_.node.row_ids.next_row_ids(std::min(rows.size - row, batch)));
        format_->encode_key(rows, row, row_id++, key_);
        TRY(check_key_size(key_));
        key_bytes_ += key_;
        ends.push_back(key_bytes_.size());
    }
    std::vector<std::string_view> keys;
    std::size_t begin = 0;
    for (std::size_t end : ends) {
        keys.push_back(std::string_view(key_bytes_).substr(begin, end - begin));
        begin = end;
    }
    return keys;
}

void TableWriter::while_shared(const std::vector<std::string_view>& keys,
                               const std::function<void(std::size_t)>& inspect) {
    Transaction& transaction = context_.transaction;
    std::vector<Transaction::RowToLock> locks;
    locks.reserve(keys.size());
    for (std::string_view key : keys) locks.push_back({key, RowLockMode::kShare});
    const SavepointId before = transaction.savepoint();
    inspect(transaction.lock_ahead(locks));
    transaction.rollback_to(before);
    transaction.release(before);
}

Result<std::string> TableWriter::unique_entry_key(const IndexDescriptor& index,
                                                  const IndexedRow& row) {
    const IndexKeys::Values computed = TRY(index_keys_.compute(index, row.rows, row.row));
    if (!computed.included) return std::string();
    TableFormat::Entry entry =
        format_->index_entry(index, row.rows, row.row, row.key, computed.values);
    return entry.unique ? std::move(entry.key) : std::string();
}

/// Returns whether the rows have their primary keys, which a trigger or a sequence may have yet to supply.
static bool have_keys(const Chunk& rows, const TableFormat& format) {
    const std::vector<std::int16_t>& live = format.live_columns();
    for (const std::int16_t number : format.table().key_columns) {
        const Vector& column = rows.columns.begin()[std::ranges::find(live, number) - live.begin()];
        for (std::size_t row = 0; row < rows.size; ++row)
            if (column.is_null(row)) return false;
    }
    return !format.has_hidden_key();
}

Result<std::vector<TableWriter::ProposedRow>> TableWriter::proposed_keys(
    const Chunk& rows, const std::vector<Oid>& indexes) {
    const bool has_keys = have_keys(rows, *format_);
    std::vector<ProposedRow> proposed(rows.size);
    for (std::size_t row = 0; row < rows.size; ++row) {
        auto& [key, conflicts] = proposed[row];
        if (has_keys) format_->encode_key(rows, row, 0, key);
        for (const IndexDescriptor& index : format_->table().indexes) {
            if (!is_arbiter(index, indexes)) continue;
            Conflict conflict{&index, {}, {}};
            if (index.storage == format_->table().storage)
                conflict.row_key = key;
            else
                conflict.entry_key = TRY(unique_entry_key(index, {rows, row, kAnyKey}));
            if (!arbiter_key(conflict).empty()) conflicts.push_back(std::move(conflict));
        }
    }
    return proposed;
}

void TableWriter::note_conflicts(std::span<const Conflict* const> found) {
    std::vector<std::string_view> entries;
    for (const Conflict* conflict : found)
        if (!conflict->entry_key.empty()) entries.push_back(conflict->entry_key);
    known_->versions = context_.transaction.prefetch_latest(entries);
    for (const Conflict* conflict : found) {
        const bool is_entry = !conflict->entry_key.empty();
        if (is_entry) known_->entries.emplace(conflict->entry_key, conflict->row_key);
        const Result<bool> taken = persists(*conflict);
        if (!taken.ok() || !*taken)
            known_->entries.erase(conflict->entry_key);
        else if (!is_entry)
            known_->rows.emplace(conflict->row_key);
    }
}

Result<bool> TableWriter::prelock_arbiters(const Chunk& rows, const std::vector<Oid>& indexes,
                                           std::optional<RowLockMode> others) {
    Transaction& transaction = context_.transaction;
    known_ = std::make_shared<KnownConflicts>();
    std::vector<ProposedRow> proposed =
        TRY(proposed_keys(rows, indexes));  // the locks point into it
    const bool is_key_arbiter = key_index() && is_arbiter(*key_index(), indexes);
    std::vector<std::string_view> keys;
    for (const auto& [key, conflicts] : proposed) {
        for (const Conflict& conflict : conflicts) keys.push_back(arbiter_key(conflict));
        if (!is_key_arbiter && !key.empty()) keys.push_back(key);
    }
    const PrefetchedVersions versions = transaction.prefetch_latest(keys);
    const auto exists = [&](std::string_view key) -> Result<bool> {
        return TRY(transaction.latest(key, buffer_, versions)).exists();
    };
    std::vector<Transaction::RowToLock> locks;
    std::vector<const Conflict*> found;
    std::vector<std::string_view> old_keys, absent, new_keys;
    auto fresh = std::make_shared<Selection>();
    for (std::uint32_t row = 0; row < rows.size; ++row) {
        auto& [key, conflicts] = proposed[row];
        auto first = conflicts.begin();
        for (; first != conflicts.end() && !TRY(exists(arbiter_key(*first))); ++first)
            locks.push_back({absent.emplace_back(arbiter_key(*first)), RowLockMode::kUpdate});
        if (first != conflicts.end()) {
            if (!first->entry_key.empty())
                first->row_key = TRY(format_->row_key_of(first->entry_key, buffer_.view()));
            if (!others || !first->entry_key.empty()) found.push_back(&*first);
            others ? locks.push_back({first->row_key, *others})
                   : old_keys.push_back(first->row_key);
            continue;
        }
        if (!is_key_arbiter && !key.empty() && !TRY(exists(key)))
            locks.push_back({key, RowLockMode::kUpdate});
        new_keys.push_back(key.empty() ? std::string_view(kAnyKey) : key);
        fresh->push_back(row);
    }
    // find_conflict() waits later for a transaction that is writing one of the rows.
    if (!others)
        while_shared(old_keys,
                     [&](std::size_t locked) { note_conflicts(std::span(found).first(locked)); });
    if (TRY(lock_while_absent(locks, absent, transaction)) < locks.size()) return false;
    if (others) note_conflicts(found);
    Chunk chosen = rows;
    chosen.select(fresh);
    lock_new_keys(chosen, new_keys, false);
    return true;
}

std::shared_ptr<KnownConflicts> TableWriter::prelock_conflicts(const Chunk& rows,
                                                               const std::vector<Oid>& indexes,
                                                               std::optional<RowLockMode> others) {
    if (rows.size < 2 || !can_lock_ahead()) return known_ = nullptr;
    // Retry once after a concurrent insert. find_conflict() raises any other error when it reaches the row.
    Result<bool> has_all = prelock_arbiters(rows, indexes, others);
    if (!has_all.ok() && has_all.error().state() == SqlState::kSerializationFailure)
        has_all = prelock_arbiters(rows, indexes, others);
    // A transaction that the statement has to wait for can delete the existing rows meanwhile.
    if (!has_all.ok() || !*has_all) known_ = nullptr;
    return known_;
}

// Locks on later keys could deadlock with a transaction that holds the group of an opaque key.
bool TableWriter::can_lock_ahead() {
    return std::ranges::none_of(format_->table().indexes, has_opaque_unique_key) &&
           std::ranges::all_of(unique_,
                               [&](const auto* index) { return index_keys_.is_pure(*index); });
}

// The locks are in the order in which the rows are written, and the batch stops at the first that would block. It
// therefore causes no deadlock with a transaction that writes the same rows in the same order.
bool TableWriter::lock_new_keys(const Chunk& rows, const std::vector<std::string_view>& keys,
                                bool locks_rows, const Chunk* old_rows) {
    const std::vector<std::string> referenced = std::exchange(referenced_, {});
    if (rows.size * (unique_.size() + locks_rows) + referenced.size() < 2 || !can_lock_ahead())
        return false;
    std::vector<const IndexDescriptor*> unique = unique_;
    std::deque<std::string> entries;
    std::vector<std::string_view> wanted;
    for (std::size_t row = 0; row < rows.size; ++row) {
        if (locks_rows) wanted.push_back(keys[row]);
        for (const IndexDescriptor*& index : unique) {
            if (!index) continue;
            Result<std::string> key = unique_entry_key(*index, {rows, row, keys[row]});
            const Result<std::string> old_key =
                old_rows ? unique_entry_key(*index, {*old_rows, row, keys[row]}) : std::string();
            if (!key.ok() || !old_key.ok()) return false;  // the index writer raises the error
            if (key->empty()) continue;
            if (*key != *old_key)
                wanted.push_back(entries.emplace_back(std::move(*key)));
            else if (row == 0)
                index = nullptr;  // most updates keep their entries, and the first row shows that
        }
    }
    return context_.transaction.lock_absent(wanted, referenced) &&
           (are_ascending(wanted) || are_distinct(wanted));
}

void TableWriter::lock_expected_rows(const Chunk& rows) {
    if (!have_keys(rows, *format_))
        (void)lock_new_keys(rows, std::vector<std::string_view>(rows.size, kAnyKey), false);
    else if (const auto keys = new_keys(rows); keys.ok())
        (void)lock_new_keys(rows, *keys, true);
}

std::optional<std::vector<std::string>> TableWriter::expected_keys(const Chunk& row) {
    if (!can_lock_ahead()) return std::nullopt;
    std::vector<std::string> keys;
    std::string row_key = kAnyKey;
    if (have_keys(row, *format_)) {
        format_->encode_key(row, 0, 0, row_key);
        keys.push_back(row_key);
    }
    for (const IndexDescriptor* index : unique_) {
        Result<std::string> entry = unique_entry_key(*index, {row, 0, row_key});
        if (!entry.ok()) return std::nullopt;
        if (!entry->empty()) keys.push_back(std::move(*entry));
    }
    return keys;
}

/// The journal value differs for every change: of two transactions that change the same row, the second has another
/// snapshot or another id.
Status TableWriter::note_change(std::string_view row_key) {
    const std::optional<RowCopy>& copy = format_->table().copy;
    if (!copy) [[likely]]
        return {};
    noted_ = index_prefix(copy->journal);
    noted_ += row_key.substr(noted_.size());
    std::string change;
    append_little(change, context_.snapshot.timestamp.value);
    append_little(change, context_.transaction.transaction_id());
    return context_.transaction.put(noted_, change, PutKind::kReplace);
}

Result<bool> TableWriter::capture(const IndexedRow* before, const IndexedRow* after) {
    const RelationDescriptor& table = format_->table();
    const UnreadValues* unread = overflow_.unread();  // set by begin_dml()
    if (!unread) return false;
    if (const LedgerTableId id = ledger_table_id(table))
        TRY(record_ledger_change(id, *format_, before, after, *unread, context_));
    if (!TRY(captures_rows(table, context_))) return false;
    return capture_row(*format_, before, after, *unread, context_, row_bytes_);
}

void TableWriter::lock_reserved_keys(const Chunk& rows, std::string_view key) {
    const RelationDescriptor& table = format_->table();
    const TriggerBatch* batch =
        context_.session.internal ? context_.session.internal->trigger_batch : nullptr;
    if (!batch || table.key_columns.size() != 1 || context_.transaction.has_locked(key)) return;
    Chunk row = rows;
    const std::vector<std::int16_t>& live = format_->live_columns();
    Vector& column =
        row.columns.begin()[std::ranges::find(live, table.key_columns[0]) - live.begin()];
    const Type type = column.type();
    if (type.oid != type_oid::kInt4 && type.oid != type_oid::kInt8) return;
    const bool is_wide = type.oid == type_oid::kInt8;
    const std::int64_t value =
        is_wide ? column.at(0).as<std::int64_t>() : column.at(0).as<std::int32_t>();
    for (const auto& [sequence, block] : batch->blocks) {
        if (block.last != value) continue;
        std::vector<std::string> keys;
        for (std::int64_t i = 0; i <= block.left; ++i) {
            const std::int64_t next = value + i * block.increment;
            if (!is_wide && !std::in_range<std::int32_t>(next)) break;
            column = Vector::constant(is_wide ? Value::int8(next)
                                              : Value::int4(static_cast<std::int32_t>(next)));
            format_->encode_key(row, 0, 0, keys.emplace_back());
        }
        (void)context_.transaction.lock_absent(
            std::vector<std::string_view>(keys.begin(), keys.end()));
        return;
    }
}

Status TableWriter::insert(const Chunk& rows, std::vector<std::string_view>* inserted) {
    if (is_cold(format_->table())) return needs_warm_rows("insert into", format_->table());
    Transaction& transaction = context_.transaction;
    std::vector<std::string_view> keys = TRY(new_keys(rows));
    if (rows.size == 1) lock_reserved_keys(rows, keys[0]);
    const bool are_free = lock_new_keys(rows, keys, !format_->has_hidden_key());
    const bool fresh = are_free || format_->has_hidden_key();
    for (std::size_t row = 0; row < rows.size; ++row) {
        const IndexedRow after{rows, row, keys[row], are_free};
        assign_storages(format_->table(), transaction);
        if (!fresh && TRY(claims_.is_duplicate_row(keys[row]))) return duplicate_row(after);
        TRY(check_composite_columns(*format_, after));
        const bool is_encoded = TRY(capture(nullptr, &after));
        {
            const TemporaryWrites allowed(context_.transaction, format_->table());
            TRY(overflow_.encode_row(nullptr, after, row_bytes_, is_encoded));
            TRY(transaction.put(keys[row], row_bytes_, PutKind::kInsertNew));
        }
        if (written_) written_->push_back({std::string(keys[row]), row_bytes_});
        TRY(note_change(keys[row]));
        TRY(change_entries(nullptr, &after));
    }
    if (counts_) counts_->wrote(format_->table().oid, Count::kInserted, std::ssize(keys));
    if (inserted) *inserted = std::move(keys);
    return {};
}

Status TableWriter::change_entries(const IndexedRow* before, const IndexedRow* after) {
    for (const auto& index : indexes_) TRY(index->change(before, after));
    return {};
}

void TableWriter::begin_load() {
    for (const auto& index : indexes_) index->begin_load();
}

Status TableWriter::end_load() {
    for (const auto& index : indexes_) TRY(index->end_load());
    return {};
}

Status TableWriter::update(std::string_view old_key, const Chunk& old_rows, const Chunk& new_rows,
                           std::size_t row) {
    Transaction& transaction = context_.transaction;
    if (format_->has_hidden_key())
        key_ = old_key;
    else
        format_->encode_key(new_rows, row, 0, key_);
    const IndexedRow before{old_rows, row, old_key}, after{new_rows, row, key_};
    bool moved = key_ != old_key;
    if (moved) TRY(check_key_size(key_));
    if (moved && TRY(claims_.is_duplicate_row(key_))) return duplicate_row(after);
    TRY(check_composite_columns(*format_, after));
    StorageMeter* meter = assign_storages(format_->table(), transaction);
    const bool is_encoded = TRY(capture(&before, &after));
    {
        const MeterScope replacing(meter, &StorageMeter::is_replacing);
        const TemporaryWrites allowed(context_.transaction, format_->table());
        TRY(overflow_.encode_row(&before, after, row_bytes_, is_encoded));
        if (moved) TRY(transaction.erase(old_key, key_));
        TRY(transaction.put(key_, row_bytes_, moved ? PutKind::kInsertNew : PutKind::kReplace));
    }
    if (written_) written_->push_back({key_, row_bytes_});
    TRY(note_change(old_key));
    if (moved) TRY(note_change(key_));
    if (counts_) counts_->wrote(format_->table().oid, Count::kUpdated, 1);
    return change_entries(&before, &after);
}

Status TableWriter::erase(std::string_view key, const Chunk& rows, std::size_t row,
                          std::string_view moved_to) {
    const IndexedRow before{rows, row, key};
    const MeterScope deleting(assign_storages(format_->table(), context_.transaction),
                              &StorageMeter::is_deleting);
    TRY(capture(&before, nullptr));
    {
        const TemporaryWrites allowed(context_.transaction, format_->table());
        TRY(overflow_.erase(before));
        TRY(context_.transaction.erase(key, moved_to.empty() ? kTableRowDeleted : moved_to));
    }
    TRY(note_change(key));
    if (counts_) counts_->wrote(format_->table().oid, Count::kDeleted, 1);
    const auto deleted = index_keys_.for_deleted_row();
    return change_entries(&before, nullptr);
}

}  // namespace aerolith
