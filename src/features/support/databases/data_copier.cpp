#include "features/support/databases/data_copier.h"

#include "backup/cluster_contents.h"
#include "catalog/cold_rows.h"
#include "catalog/index_methods.h"
#include "catalog/ledger_options.h"
#include "catalog/value_bytes.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/catalog/large_object_store.h"
#include "ddl/sharding/storage_id.h"
#include "executor/rows/table_writer.h"
#include "features/support/databases/clone_layout.h"
#include "session/state/session_context.h"
#include "storage/mvcc/ledger_keys.h"

namespace aerolith {
namespace {

bool needs_translation(const RelationDescriptor& table) {
    for (const ColumnDescriptor& column : table.columns)
        if (!column.dropped && contains_oids(column.type.oid)) return true;
    for (const IndexDescriptor& index : table.indexes)
        for (const IndexColumn& key : index.columns)
            if (key.expression && names_objects(key.type.oid)) return true;
    return false;
}

Vector translated_column(const Vector& column, std::size_t rows, const Renumbering& numbers) {
    Vector result(column.type(), rows);
    for (std::size_t row = 0; row < rows; ++row) {
        if (column.is_null(row)) {
            result.set_null(row);
            continue;
        }
        std::string bytes = value_bytes(column.value(row));
        numbers.translate(column.type().oid, bytes);
        result.set_value(row, value_from_bytes(column.type(), bytes));
    }
    return result;
}

}  // namespace

Result<bool> DataCopier::add_table(const RelationDescriptor& old, const DatabaseSource& source) {
    const RelationPtr table = session_.catalog().relation(numbers_.object(old.oid));
    // A storage id that visit_image() has missed would let the copy write to its source.
    for (const IndexId storage : old.storages()) ASSERT(numbers_.contains(storage));
    if (table->partition_key) return false;
    // The entries of other indexes contain commit timestamps.
    const auto is_ordered = [](const IndexDescriptor& index) { return kind_of(index).is_ordered; };
    if (needs_translation(*table) ||
        (source.is_from_future() && !std::ranges::all_of(table->indexes, is_ordered))) {
        TRY(stage(old, table));
        return false;
    }
    // A row that is erased from a ledger table must not stay on disk for another database.
    const std::optional<Timestamp> at =
        ledger_table_id(old) == 0 ? source.shareable_at() : std::nullopt;
    bool shares_all = true;
    for (const IndexId storage : old.storages()) {
        const IndexId own = numbers_.object(storage);
        destinations_[storage] = {own, &session_.transaction(), storage == old.storage};
        const ClonePlan plan = at ? plan_clone(own, storage, *at, session_)
                                  : ClonePlan{{}, {KeySpan::of_prefix(index_prefix(storage))}};
        for (const SharedSpan& span : plan.shared)
            TRY(session_.transaction().put(span.keys.start, span.encode(), PutKind::kShare));
        copied_.insert(copied_.end(), plan.copied.begin(), plan.copied.end());
        shares_all = shares_all && plan.copied.empty();
    }
    return shares_all;
}

Status DataCopier::stage(const RelationDescriptor& old, const RelationPtr& table) {
    if (!staging_) {
        TransactionManager& transactions = session_.storage().transactions();
        staging_slot_ = transactions.attach_session(0, &session_.cancel_token());
        staging_ = transactions.begin(*staging_slot_);
        TRY(staging_->begin_statement());
    }
    auto staged = std::make_shared<RelationDescriptor>(*table);
    staged->indexes.clear();
    staged->storage = TRY(new_storage_id(session_));
    destinations_[old.storage] = {staged->storage, staging_.get(), true};
    copied_.push_back(KeySpan::of_prefix(index_prefix(old.storage)));
    if (old.overflow != 0) {
        staged->overflow = TRY(new_storage_id(session_));
        destinations_[old.overflow] = {staged->overflow, staging_.get()};
        copied_.push_back(KeySpan::of_prefix(index_prefix(old.overflow)));
    }
    // Decoding fills these into the rows, which are translated afterwards.
    for (std::size_t i = 0; i < old.columns.size(); ++i)
        staged->columns[i].missing_value = old.columns[i].missing_value;
    // The translated rows of a cold partition are stored in the copy.
    const auto target = std::make_shared<RelationDescriptor>(*table);
    set_cold_rows(*target, nullptr);
    if (is_cold(*table)) TRY(session_.save(*target));
    staged_.push_back({std::move(staged), target});
    return {};
}

Status DataCopier::run(DatabaseSource& source, Oid old_database) {
    std::vector<KeySpan> spans{keys_of_database(kLargeObjectIndex, old_database),
                               keys_of_database(kLargeObjectPageIndex, old_database),
                               keys_of_database(kLedgerIndex, old_database),
                               keys_of_database(kLedgerBlockIndex, old_database)};
    spans.insert(spans.end(), copied_.begin(), copied_.end());
    std::ranges::sort(spans, {}, &KeySpan::start);
    TRY(source.read_entries(spans, std::bind_front(&DataCopier::write, this), session_));
    job_.advance(unreported_rows_);
    for (const StagedTable& tables : staged_) TRY(insert_translated(tables));
    return {};
}

/// No other transaction knows the new keys, so they need no locks.
Status DataCopier::write(std::string_view key, std::optional<std::string_view> row, PutKind kind) {
    const auto storage = load_big<IndexId>(key.data());
    Transaction* transaction = &session_.transaction();
    std::string descriptor;
    key_.clear();
    if (is_system_storage(storage)) {
        // Large objects keep their OIDs: rows refer to them by plain numbers.
        append_big(key_, storage);
        append_big(key_, session_.database());
        if (storage == kLargeObjectIndex && row)
            row = descriptor = TRY(translate_large_object(*row));
    } else {
        const Destination& destination = destinations_.at(storage);
        append_big(key_, destination.storage);
        transaction = destination.transaction;
        unreported_rows_ += destination.holds_rows;
        if (unreported_rows_ == kVectorSize) job_.advance(std::exchange(unreported_rows_, 0));
    }
    key_ += key.substr(key_.size());
    return row ? transaction->put(key_, *row, kind) : transaction->erase(key_);
}

Result<std::string> DataCopier::translate_large_object(std::string_view row) const {
    LargeObjectDescriptor object = TRY(decode_large_object(row));
    TRY(map_roles(object.owner, object.acl, numbers_.roles()));
    return encode_descriptor(object);
}

Status DataCopier::insert_translated(const StagedTable& tables) {
    // An index that is not valid may contradict the rows, and needs REINDEX in any case.
    auto table = std::make_shared<RelationDescriptor>(*tables.table);
    std::erase_if(table->indexes, [](const IndexDescriptor& index) { return !index.valid; });
    const ScopedRoleSwitch owner(table->owner, session_);  // index expressions are evaluated
    TRY(owner.use_safe_search_path());
    const std::unique_ptr<ExecContext> exec = session_.make_exec_context();
    TableWriter writer(table, *exec);
    writer.begin_load();
    TRY(scan_rows(tables.staged, KeySpan::of_prefix(index_prefix(tables.staged->storage)),
                  staging_->advance_command(), *staging_, session_.eval(),
                  [&](const Chunk& staged, const std::string_view*) {
                      Chunk rows = staged;
                      for (Vector& column : rows.columns)
                          if (contains_oids(column.type().oid))
                              column = translated_column(column, rows.size, numbers_);
                      return writer.insert(rows);
                  }));
    return writer.end_load();
}

}  // namespace aerolith
