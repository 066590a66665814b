#include "executor/rows/ordered_writer.h"

#include "catalog/key_equality.h"
#include "executor/rows/error_places.h"
#include "executor/rows/temporary_writes.h"
#include "planner/deparse/print_tree.h"
#include "txn/writes/key_size.h"

namespace aerolith {

OrderedWriter::OrderedWriter(const IndexedTable& table, const IndexDescriptor& index,
                             decltype(IndexKind::encode_entry) encode)
    : table_(table),
      index_(index),
      encode_(encode),
      claims_(table.format, table.context.transaction),
      stale_(table, index) {
    predicate_may_change_ = index.valid && may_change_result(index.predicate);
    key_may_change_ = index.valid && keys_may_change(index);
    if (has_opaque_unique_key(index))
        opaque_keys_ = std::make_unique<OpaqueKeyChecker>(table, index);
}

Error OrderedWriter::duplicate(const IndexedRow& row, const std::vector<Value>& computed) const {
    std::string names, values;
    std::size_t next = 0;
    const auto& live = table_.format.live_columns();
    // Prints the expression as pg_get_indexdef() does, if the index is in the session's catalog.
    const auto shown_expression = [&](const IndexColumn& column) {
        const auto number = static_cast<std::int32_t>(&column - index_.columns.data() + 1);
        constexpr Oid kIndexDefinition = 2507;
        const Result<Value> text = table_.context.eval.call_built_in(
            kIndexDefinition, {Value::int4(static_cast<std::int32_t>(index_.oid)),
                               Value::int4(number), Value::boolean(true)});
        if (text.ok() && !text->is_null()) return std::string(text->as<std::string_view>());
        const Result<std::string> qualified =
            print_key(column, table_.format.table(),
                      {{*table_.context.session.catalog, {}}, table_.context.eval});
        return qualified.ok() ? *qualified : std::string("expr");
    };
    for (const IndexColumn& column : index_.columns) {
        if (!names.empty()) names += ", ", values += ", ";
        if (column.number == 0) {
            const Value& value = computed[next++];
            names += shown_expression(column);
            values += value_text(Vector::constant(value), 0, table_.context.eval.format());
            continue;
        }
        auto position =
            static_cast<std::size_t>(std::ranges::find(live, column.number) - live.begin());
        names += table_.format.table().column(column.number).name;
        values += value_text(row.rows.columns[position], row.row, table_.context.eval.format());
    }
    const RelationDescriptor& table = table_.format.table();
    std::vector<std::int16_t> columns;
    columns.reserve(index_.columns.size());
    for (const IndexColumn& column : index_.columns) columns.push_back(column.number);
    const bool shown = table_.context.eval.may_show(table.oid, columns);
    const bool excludes = table.excludes(index_);
    Error failure =
        excludes ? error(SqlState::kExclusionViolation,
                         "conflicting key value violates exclusion constraint \"{}\"", index_.name)
                 : error(SqlState::kUniqueViolation,
                         "duplicate key value violates unique constraint \"{}\"", index_.name);
    if (excludes)
        failure = std::move(failure).detail(
            shown ? fmt::format("Key ({0})=({1}) conflicts with existing key ({0})=({1}).", names,
                                values)
                  : "Key conflicts with existing key.");
    else if (shown)
        failure =
            std::move(failure).detail(fmt::format("Key ({})=({}) already exists.", names, values));
    return std::move(failure)
        .table(schema_of(table, table_.context.eval), table.name)
        .constraint(index_.name);
}

Result<OrderedWriter::Entry> OrderedWriter::entry_of(const IndexedRow* row) {
    if (!row) return Entry();
    IndexKeys::Values computed = TRY(table_.computed.compute(index_, row->rows, row->row));
    if (!computed.included) return Entry{{}, {}, computed.is_unknown};
    Entry entry{{}, std::move(computed.values)};
    encode_(table_.format, index_, *row, entry.computed, entry);
    return entry;
}

/// Until an index is valid a row may have no entry in it yet, and its key may be another row's.
/// REQUIRES: the row is locked.
Result<bool> OrderedWriter::is_stored(const Entry& entry, std::string_view row_key) {
    if (index_.valid && !key_may_change_ && !predicate_may_change_) return true;
    if (!TRY(table_.context.transaction.latest(entry.key, buffer_, prepared_)).exists())
        return false;
    return !entry.unique || TRY(table_.format.row_key_of(entry.key, buffer_.view())) == row_key;
}

/// Returns the entry that the row has in the index, which need not be the one computed for it now.
Result<OrderedWriter::Entry> OrderedWriter::stored_entry(Entry computed, const IndexedRow& row) {
    if (computed.key.empty() && !computed.is_unknown) {
        if (!predicate_may_change_) return computed;
        const auto unconditional = table_.computed.without_predicate();
        computed = TRY(entry_of(&row));
        return !computed.key.empty() && TRY(is_stored(computed, row.key)) ? computed : Entry();
    }
    if (!computed.is_unknown && TRY(is_stored(computed, row.key))) return computed;
    if (!computed.is_unknown && !key_may_change_) return Entry();
    return Entry{{TRY(stale_.find(row.key))}};
}

Status OrderedWriter::claim_opaque_key(const Entry& entry, const IndexedRow& row) {
    const auto other = TRY(opaque_keys_->find_duplicate(entry));
    if (!other) return opaque_keys_->note_written(entry);
    TRY(table_.context.transaction.check_duplicate(other->entry_key, other->row_key));
    return duplicate(row, entry.computed);
}

Status OrderedWriter::add(const Entry& entry, const IndexedRow& row) {
    TRY(check_key_size(entry.key));
    if (opaque_keys_) TRY(claim_opaque_key(entry, row));
    if (entry.unique && !row.has_free_keys && TRY(claims_.is_duplicate_entry(entry.key)))
        return duplicate(row, entry.computed);
    const TemporaryWrites allowed(table_.context.transaction, table_.format.table());
    return table_.context.transaction.put(entry.key, entry.value, PutKind::kInsertNew);
}

Status OrderedWriter::change(const IndexedRow* before, const IndexedRow* after) {
    Transaction& transaction = table_.context.transaction;
    Result<Entry> computed = entry_of(before);
    // The old row may violate a constraint that a domain in the index's expressions has gained since.
    if (!computed.ok() && sqlstate_code(computed.error().state()).starts_with("23"))
        computed = Entry{{}, {}, /*is_unknown=*/true};
    Entry old = TRY(std::move(computed));
    const Entry fresh = TRY(entry_of(after));
    const bool stays = before && after && !old.is_unknown && before->key == after->key &&
                       old.key == fresh.key && old.value == fresh.value &&
                       !(old.key.empty() && predicate_may_change_);
    if (before && !(stays && index_.valid)) old = TRY(stored_entry(std::move(old), *before));
    if (old.key == fresh.key) {
        if (old.value == fresh.value) return {};
        if (opaque_keys_ &&
            (key_may_change_ || old.value.empty() || !TRY(opaque_keys_->have_same_key(old, fresh))))
            TRY(claim_opaque_key(fresh, *after));
        const TemporaryWrites allowed(transaction, table_.format.table());
        return transaction.put(fresh.key, fresh.value, PutKind::kReplace);
    }
    // A concurrent transaction that reuses the freed key must follow this one in the serial order.
    if (old.unique || (opaque_keys_ && !old.key.empty())) transaction.note_key_read(old.key);
    if (!old.key.empty()) {
        const TemporaryWrites allowed(transaction, table_.format.table());
        TRY(transaction.erase(old.key));
    }
    return fresh.key.empty() ? Status() : add(fresh, *after);
}

// While a row is locked, no other transaction adds or removes its entry.
Result<std::vector<std::string_view>> OrderedWriter::add_missing(std::span<const IndexedRow> rows,
                                                                 WaitPolicy policy) {
    std::vector<Entry> entries;
    for (const IndexedRow& row : rows) entries.push_back(TRY(entry_of(&row)));
    prepare_missing(entries);
    std::vector<std::string_view> busy;
    for (std::size_t i = 0; i < rows.size(); ++i)
        if (!TRY(add_if_missing(entries[i], rows[i], policy))) busy.push_back(rows[i].key);
    return busy;
}

void OrderedWriter::prepare_missing(std::span<const Entry> entries) {
    Transaction& transaction = table_.context.transaction;
    std::vector<std::string_view> keys;
    for (const Entry& entry : entries)
        if (!entry.key.empty()) keys.push_back(entry.key);
    prepared_ = transaction.prefetch_latest(keys);
    std::vector<std::string_view> absent;
    for (const Entry& entry : entries) {
        if (entry.key.empty() || !entry.unique) continue;
        const Result<LatestVersion> latest = transaction.latest(entry.key, buffer_, prepared_);
        if (latest.ok() && !latest->exists()) absent.push_back(entry.key);
    }
    (void)transaction.lock_absent(absent);
}

Result<bool> OrderedWriter::add_if_missing(const Entry& entry, const IndexedRow& row,
                                           WaitPolicy policy) {
    if (entry.key.empty() || TRY(is_stored(entry, row.key))) return true;
    if (entry.unique && TRY(table_.context.transaction.lock_row(
                            entry.key, RowLockMode::kUpdate, policy)) == LockOutcome::kNotAvailable)
        return false;
    if (opaque_keys_ && !TRY(opaque_keys_->lock_group(entry, policy))) return false;
    TRY(add(entry, row));
    return true;
}

}  // namespace aerolith
