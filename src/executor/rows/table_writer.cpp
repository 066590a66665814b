#include "executor/rows/table_writer.h"
#include "executor/operators/lookup_ahead.h"
#include "executor/rows/error_places.h"

#include "types/type_info.h"

namespace aerolith {
namespace {

std::string value_text(const Vector& column, std::size_t row, const FormatSettings& settings) {
    if (column.is_null(row)) return "null";
    std::string text;
    type_info(column.type().oid).print(column.at(row), settings, text);
    return text;
}

}  // namespace

std::string failing_row(const Chunk& rows, std::size_t row, const FormatSettings& settings) {
    std::string text = "(";
    for (std::size_t i = 0; i < rows.columns.size(); ++i) {
        if (i) text += ", ";
        std::string value = value_text(rows.columns[i], row, settings);
        if (value.size() > 64) {
            std::size_t cut = 64;
            while (cut > 0 && (static_cast<unsigned char>(value[cut]) & 0xC0) == 0x80) --cut;
            value = value.substr(0, cut) + "...";
        }
        text += value;
    }
    return text + ")";
}

/// The unique index whose keys are the table's own.
const IndexDescriptor* TableWriter::key_index() const {
    for (const IndexDescriptor& index : format_->table().indexes) {
        if (index.storage == format_->table().storage) return &index;
    }
    return nullptr;
}

Error TableWriter::duplicate(const IndexDescriptor& index, const Chunk& rows, std::size_t row,
                             const std::vector<Value>& computed) const {
    std::string names, values;
    std::size_t next = 0;
    const auto& live = format_->live_columns();
    for (const IndexColumn& column : index.columns) {
        if (!names.empty()) names += ", ", values += ", ";
        if (column.number == 0) {
            const Value& value = computed[next++];
            names += column.expression_sql;
            values += value_text(Vector::constant(value), 0, context_.eval.format());
            continue;
        }
        auto position =
            static_cast<std::size_t>(std::ranges::find(live, column.number) - live.begin());
        names += format_->table().column(column.number).name;
        values += value_text(rows.columns[position], row, context_.eval.format());
    }
    const RelationDescriptor& table = format_->table();
    std::vector<std::int16_t> columns;
    for (const IndexColumn& column : index.columns) columns.push_back(column.number);
    const bool shown = context_.eval.may_show(table.oid, columns);
    const bool excludes = table.excludes(index);
    Error failure =
        excludes ? error(SqlState::kExclusionViolation,
                         "conflicting key value violates exclusion constraint \"{}\"", index.name)
                 : error(SqlState::kUniqueViolation,
                         "duplicate key value violates unique constraint \"{}\"", index.name);
    if (excludes)
        failure = std::move(failure).detail(
            shown ? fmt::format("Key ({0})=({1}) conflicts with existing key ({0})=({1}).", names,
                                values)
                  : "Key conflicts with existing key.");
    else if (shown)
        failure =
            std::move(failure).detail(fmt::format("Key ({})=({}) already exists.", names, values));
    return std::move(failure)
        .table(schema_of(table, context_.eval), table.name)
        .constraint(index.name);
}

Status TableWriter::check_unique(const IndexDescriptor& index, const TableFormat::Entry& entry,
                                 const Chunk& rows, std::size_t row,
                                 const std::vector<Value>& computed) {
    if (!entry.unique) return {};
    std::string other;
    if (TRY(claims_.entry_taken(entry.key, other))) return duplicate(index, rows, row, computed);
    return {};
}

Result<std::optional<TableWriter::Conflict>> TableWriter::find_conflict(
    const Chunk& rows, std::size_t row, const std::vector<Oid>& indexes) {
    auto wanted = [&](const IndexDescriptor& index) {
        return index.unique &&
               (indexes.empty() || std::ranges::find(indexes, index.oid) != indexes.end());
    };
    for (const IndexDescriptor& index : format_->table().indexes) {
        if (!wanted(index)) continue;
        Conflict conflict{&index, {}, {}};
        if (index.storage == format_->table().storage) {
            format_->encode_key(rows, row, 0, conflict.row_key);
            if (taken_.contains(conflict.row_key) || TRY(claims_.row_taken(conflict.row_key)))
                return std::optional(std::move(conflict));
            continue;
        }
        IndexKeys::Values computed = TRY(index_keys_.compute(index, rows, row));
        if (!computed.included) continue;
        TableFormat::Entry entry =
            format_->index_entry(index, rows, row, index_prefix(0), computed.values);
        if (!entry.unique) continue;
        conflict.entry_key = std::move(entry.key);
        if (TRY(claims_.entry_taken(conflict.entry_key, conflict.row_key)))
            return std::optional(std::move(conflict));
    }
    return std::optional<Conflict>();
}

Result<bool> TableWriter::persists(const Conflict& conflict) {
    const std::string& key = conflict.entry_key.empty() ? conflict.row_key : conflict.entry_key;
    if (!TRY(context_.transaction.latest(key, buffer_)).exists()) return false;
    return conflict.entry_key.empty() ||
           TRY(format_->row_key_of(key, buffer_.view())) == conflict.row_key;
}

Result<std::vector<std::string_view>> TableWriter::new_keys(const Chunk& rows) {
    key_bytes_.clear();
    std::vector<std::size_t> ends;
    for (std::size_t row = 0; row < rows.size; ++row) {
        std::int64_t row_id = format_->has_hidden_key() ? TRY(context_.row_ids.next_row_id()) : 0;
        format_->encode_key(rows, row, row_id, key_);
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

/// Whether the keys are different ones and all new, claimed at once. One look at their range shows
/// it where keys ascend: a bulk load mostly appends.
Result<bool> TableWriter::all_new(const std::vector<std::string_view>& keys) {
    constexpr std::size_t kWorthwhile = 8;
    if (keys.size() < kWorthwhile) return false;
    const bool ascend = std::ranges::adjacent_find(keys, std::greater_equal<>()) == keys.end();
    std::vector<std::string_view> sorted;
    if (!ascend) {
        sorted = keys;
        std::ranges::sort(sorted);
        if (std::ranges::adjacent_find(sorted) != sorted.end()) return false;
    }
    if (!context_.transaction.claim_rows(keys)) return false;
    if (ascend) return context_.transaction.untouched(keys.front(), keys.back());
    for (std::string_view key : sorted) {
        if (TRY(context_.transaction.latest(key, buffer_)).exists()) return false;
    }
    return true;
}

/// Where the rows are away the look at each would cost what is to be spared.
bool TableWriter::locks_ahead(std::size_t rows) const {
    return rows > 1 && context_.transaction.locks_are_remote() && !may_be_away(format_->table());
}

/// They are locked for a moment: whoever writes them is waited for, one by one and later.
void TableWriter::find_taken(const std::vector<std::string_view>& keys) {
    Transaction& transaction = context_.transaction;
    std::vector<Transaction::RowToLock> locks;
    for (std::string_view key : keys) locks.push_back({key, RowLockMode::kShare});
    const SavepointId before = transaction.savepoint();
    const std::size_t locked = transaction.lock_ahead(locks);
    for (std::string_view key : std::span(keys).first(locked)) {
        const Result<LatestVersion> latest = transaction.latest(key, buffer_);
        if (latest.ok() && latest->exists()) taken_.emplace(key);
    }
    transaction.rollback_to(before);
    transaction.release(before);
}

void TableWriter::lock_conflicts_ahead(const Chunk& rows, const std::vector<Oid>& indexes,
                                       std::optional<RowLockMode> others) {
    taken_.clear();
    if (!locks_ahead(rows.size) || format_->has_hidden_key()) return;
    // A key that is not looked for is locked once its row is inserted, if it is.
    const IndexDescriptor* own = key_index();
    if (!own || (!indexes.empty() && std::ranges::find(indexes, own->oid) == indexes.end())) return;
    const Result<std::vector<std::string_view>> keys = new_keys(rows);
    if (!keys.ok()) return;
    std::vector<Transaction::RowToLock> locks;
    std::vector<std::string_view> new_ones, old_ones;
    auto fresh = std::make_shared<Selection>();
    for (std::uint32_t row = 0; row < rows.size; ++row) {
        const std::string_view key = (*keys)[row];
        const Result<LatestVersion> latest = context_.transaction.latest(key, buffer_);
        if (!latest.ok()) return;
        if (!latest->exists()) {
            locks.push_back({key, RowLockMode::kUpdate});
            new_ones.push_back(key);
            fresh->push_back(row);
        } else if (others) {
            locks.push_back({key, *others});
        } else {
            old_ones.push_back(key);
        }
    }
    find_taken(old_ones);
    if (context_.transaction.lock_ahead(locks) < locks.size()) return;
    Chunk chosen = rows;
    chosen.select(fresh);
    lock_entries_ahead(chosen, new_ones);
}

void TableWriter::lock_entries_ahead(const Chunk& rows, const std::vector<std::string_view>& keys) {
    if (!locks_ahead(rows.size)) return;
    for (const IndexDescriptor& index : format_->table().indexes) {
        if (!index.unique || index.storage == format_->table().storage) continue;
        std::vector<std::string> entries;
        for (std::size_t row = 0; row < rows.size; ++row) {
            // An error is for add_entry() to meet again.
            Result<IndexKeys::Values> computed = index_keys_.compute(index, rows, row);
            if (!computed.ok()) return;
            if (!computed->included) continue;
            TableFormat::Entry entry =
                format_->index_entry(index, rows, row, keys[row], computed->values);
            if (!entry.unique) continue;
            // One that a row has is not locked: who deletes that row may use the key again.
            const Result<LatestVersion> latest = context_.transaction.latest(entry.key, buffer_);
            if (!latest.ok() || latest->exists()) return;
            entries.push_back(std::move(entry.key));
        }
        std::vector<Transaction::RowToLock> locks;
        for (const std::string& entry : entries) locks.push_back({entry, RowLockMode::kUpdate});
        // Behind one that has to be waited for nothing may be locked yet: another transaction that
        // inserts the same in the same order would get into a deadlock.
        if (context_.transaction.lock_ahead(locks) < locks.size()) return;
    }
}

/// What is noted is new with every change: of two transactions that change the same row the second
/// has another snapshot or another id.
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

Status TableWriter::insert(const Chunk& rows, std::vector<std::string_view>* inserted) {
    Transaction& transaction = context_.transaction;
    std::vector<std::string_view> keys = TRY(new_keys(rows));
    bool fresh = format_->has_hidden_key() || TRY(all_new(keys));
    lock_entries_ahead(rows, keys);
    for (std::size_t row = 0; row < rows.size; ++row) {
        if (!fresh && TRY(claims_.row_taken(keys[row])))
            return duplicate(*key_index(), rows, row, {});
        format_->encode_row(rows, row, row_bytes_);
        TRY(transaction.put(keys[row], row_bytes_, PutKind::kInsertNew));
        if (written_) written_->push_back({std::string(keys[row]), row_bytes_});
        TRY(note_change(keys[row]));
        for (const IndexDescriptor& index : format_->table().indexes) {
            if (index.storage != format_->table().storage)
                TRY(add_entry(index, rows, row, keys[row]));
        }
    }
    if (inserted) *inserted = std::move(keys);
    return {};
}

Status TableWriter::add_entry(const IndexDescriptor& index, const Chunk& rows, std::size_t row,
                              std::string_view row_key) {
    IndexKeys::Values computed = TRY(index_keys_.compute(index, rows, row));
    if (!computed.included) return {};
    TableFormat::Entry entry = format_->index_entry(index, rows, row, row_key, computed.values);
    TRY(check_unique(index, entry, rows, row, computed.values));
    return context_.transaction.put(entry.key, entry.value, PutKind::kInsertNew);
}

Result<bool> TableWriter::add_missing_entry(const IndexDescriptor& index, const Chunk& rows,
                                            std::size_t row, std::string_view row_key,
                                            WaitPolicy policy) {
    Transaction& transaction = context_.transaction;
    IndexKeys::Values computed = TRY(index_keys_.compute(index, rows, row));
    if (!computed.included) return true;
    TableFormat::Entry entry = format_->index_entry(index, rows, row, row_key, computed.values);
    if (TRY(has_entry(index, entry, row_key))) return true;
    if (entry.unique && TRY(transaction.lock_row(entry.key, RowLockMode::kUpdate, policy)) ==
                            LockOutcome::kNotAvailable)
        return false;
    TRY(check_unique(index, entry, rows, row, computed.values));
    TRY(transaction.put(entry.key, entry.value, PutKind::kInsertNew));
    return true;
}

/// Until an index is valid a row may have no entry in it yet, and its key may be another row's.
/// REQUIRES: the row is locked.
Result<bool> TableWriter::has_entry(const IndexDescriptor& index, const TableFormat::Entry& entry,
                                    std::string_view row_key) {
    if (index.valid) return true;
    if (!TRY(context_.transaction.latest(entry.key, buffer_)).exists()) return false;
    return !entry.unique || TRY(format_->row_key_of(entry.key, buffer_.view())) == row_key;
}

Status TableWriter::update(std::string_view old_key, const Chunk& old_rows, const Chunk& new_rows,
                           std::size_t row) {
    Transaction& transaction = context_.transaction;
    if (format_->has_hidden_key())
        key_ = old_key;
    else
        format_->encode_key(new_rows, row, 0, key_);
    bool moved = key_ != old_key;
    if (moved) {
        if (TRY(claims_.row_taken(key_))) return duplicate(*key_index(), new_rows, row, {});
        TRY(transaction.erase(old_key, key_));
    }
    format_->encode_row(new_rows, row, row_bytes_);
    TRY(transaction.put(key_, row_bytes_, moved ? PutKind::kInsertNew : PutKind::kReplace));
    if (written_) written_->push_back({key_, row_bytes_});
    TRY(note_change(old_key));
    if (moved) TRY(note_change(key_));
    for (const IndexDescriptor& index : format_->table().indexes) {
        if (index.storage != format_->table().storage)
            TRY(update_entry(index, old_key, old_rows, new_rows, row));
    }
    return {};
}

Status TableWriter::update_entry(const IndexDescriptor& index, std::string_view old_key,
                                 const Chunk& old_rows, const Chunk& new_rows, std::size_t row) {
    Transaction& transaction = context_.transaction;
    IndexKeys::Values old_values = TRY(index_keys_.compute(index, old_rows, row)),
                      new_values = TRY(index_keys_.compute(index, new_rows, row));
    TableFormat::Entry before, after;
    if (old_values.included) {
        before = format_->index_entry(index, old_rows, row, old_key, old_values.values);
        if (!TRY(has_entry(index, before, old_key))) before = {};
    }
    if (new_values.included)
        after = format_->index_entry(index, new_rows, row, key_, new_values.values);
    if (before.key == after.key) {
        if (before.value != after.value)
            TRY(transaction.put(after.key, after.value, PutKind::kReplace));
        return {};
    }
    if (!before.key.empty()) TRY(transaction.erase(before.key));
    if (!new_values.included) return {};
    TRY(check_unique(index, after, new_rows, row, new_values.values));
    return transaction.put(after.key, after.value, PutKind::kInsertNew);
}

Status TableWriter::erase(std::string_view key, const Chunk& rows, std::size_t row) {
    TRY(context_.transaction.erase(key));
    TRY(note_change(key));
    for (const IndexDescriptor& index : format_->table().indexes) {
        if (index.storage == format_->table().storage) continue;
        IndexKeys::Values computed = TRY(index_keys_.compute(index, rows, row));
        if (!computed.included) continue;
        TableFormat::Entry entry = format_->index_entry(index, rows, row, key, computed.values);
        if (TRY(has_entry(index, entry, key))) TRY(context_.transaction.erase(entry.key));
    }
    return {};
}

}  // namespace aerolith
