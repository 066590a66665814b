#include "replication/watches/table_changes.h"

#include "catalog/inheritance.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Returns the table and its ancestors.
std::vector<Oid> tables_containing(const RelationDescriptor& leaf, const Catalog& catalog) {
    std::vector<Oid> found{leaf.oid};
    for (std::size_t i = 0; i < found.size(); ++i)
        for (const Oid parent : i == 0 ? leaf.parents : catalog.relation(found[i])->parents)
            if (catalog.relation(parent) && std::ranges::count(found, parent) == 0)
                found.push_back(parent);
    return found;
}

/// Rearranges a row of `change.leaf` as a row of `change.table`. A column that the row lacks has no type.
ChangeRow as_watched_row(const ChangeRow& row, const WatchedChange& change,
                         const Catalog& catalog) {
    if (change.leaf == change.table) return row;
    const RelationPtr leaf = catalog.relation(change.leaf);
    ChangeRow arranged;
    for (const ColumnDescriptor& column : catalog.relation(change.table)->columns) {
        const ColumnDescriptor* own =
            leaf && !column.dropped ? leaf->find_column(column.name) : nullptr;
        const bool is_recorded = own && own->number <= std::ssize(row);
        arranged.push_back(is_recorded ? row[static_cast<std::size_t>(own->number) - 1] : Value());
    }
    return arranged;
}

std::size_t changed_row_bytes(const std::optional<ChangeRow>& row) {
    if (!row) return 0;
    std::size_t bytes = row->size() * sizeof(Value);
    for (const Value& value : *row)
        if (!value.is_null() && type_info(value.type().oid).physical == Physical::kBytes)
            bytes += value.as<std::string_view>().size();
    return bytes;
}

/// Returns the storage of the table and its descendants.
std::set<IndexId> storage_of_family(Oid table, const Catalog& catalog) {
    std::set<IndexId> storage;
    if (!catalog.relation(table)) return storage;
    storage.insert(catalog.relation(table)->storage);
    for (const RelationPtr& member : descendants_of(table, catalog))
        storage.insert(member->storage);
    return storage;
}

}  // namespace

Result<WatchedChangeBatch> WatchedChangeReader::read(const std::set<Oid>& tables, Timestamp limit) {
    constexpr int kMaxSteps = 100'000;
    WatchedChangeBatch batch;
    for (int step = 0; step < kMaxSteps && !batch.is_full(); step += position_ >= start_) {
        if (position_.sequence == ChangePosition::kEnd) {
            transaction_ = TRY(reader_->next_transaction(limit));
            if (!transaction_) {
                position_ = {reader_->resolved()};
                break;
            }
            position_ = {transaction_->commit, 0};
            catalog_before_ = reader_->catalog();
        } else if (const StreamChange* change = TRY(reader_->next_change())) {
            ++position_.sequence;
            add_change(*change, tables, batch);
        } else {
            position_.sequence = ChangePosition::kEnd;
            end_transaction(tables, batch);
        }
    }
    batch.end = position();
    return batch;
}

void WatchedChangeReader::add_change(const StreamChange& change, const std::set<Oid>& tables,
                                     WatchedChangeBatch& batch) {
    using Kind = StreamChange::Kind;
    const Catalog& catalog = *reader_->catalog();
    if (change.kind == Kind::kTruncate) {
        for (const RelationPtr& leaf : change.truncated)
            for (const Oid table : tables_containing(*leaf, catalog)) reset_.insert(table);
        return;
    }
    if (change.kind == Kind::kMessage || position_ <= start_) return;
    for (const Oid table : tables_containing(*change.table, catalog)) {
        if (!tables.contains(table)) continue;
        WatchedChange row{position_, table, change.table->oid};
        if (change.kind != Kind::kInsert)
            row.old_row = as_watched_row(change.old_row, row, catalog);
        if (change.kind != Kind::kDelete)
            row.new_row = as_watched_row(change.new_row, row, catalog);
        row.bytes += changed_row_bytes(row.old_row) + changed_row_bytes(row.new_row);
        batch.add(std::make_shared<const WatchedChange>(std::move(row)));
    }
}

// Rewriting a table, or adding or removing a partition, can change rows without recording them.
void WatchedChangeReader::end_transaction(const std::set<Oid>& tables, WatchedChangeBatch& batch) {
    const Catalog &before = *catalog_before_, &after = *reader_->catalog();
    for (const auto& [oid, columns] : transaction_->converted)
        if (const RelationPtr leaf = after.relation(oid))
            for (const Oid table : tables_containing(*leaf, after)) reset_.insert(table);
    if (&before == &after && reset_.empty()) return;
    for (const Oid table : tables)
        if (reset_.contains(table) ||
            storage_of_family(table, before) != storage_of_family(table, after))
            batch.add(std::make_shared<const WatchedChange>(WatchedChange{position_, table}));
    reset_.clear();
}

}  // namespace aerolith
