#include "replication/watches/table_changes.h"

#include "catalog/inheritance.h"
#include "replication/watches/watch_slot.h"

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
    if (!reader_) reader_ = TRY(slot_.read(start_.resolved()));
    if (!previewer_) previewer_ = TRY(slot_.read(start_.resolved()));
    if (tables != previewed_tables_) {
        previewed_tables_ = tables;
        if (position_.sequence != ChangePosition::kEnd) TRY(preview(tables));
    }
    for (int step = 0; step < kMaxSteps && !batch.is_full(); step += position_ >= start_) {
        if (position_.sequence == ChangePosition::kEnd) {
            if (!TRY(begin_transaction(limit))) break;
            TRY(preview(tables));
        }
        const StreamChange* change = nullptr;
        if (has_rows_) change = TRY(reader_->next_change());
        if (change)
            add_change(*change, batch);
        else
            end_transaction(batch);
    }
    batch.end = position();
    return batch;
}

Result<bool> WatchedChangeReader::begin_transaction(Timestamp limit) {
    const StreamTransaction* transaction = TRY(reader_->next_transaction(limit));
    position_ =
        transaction ? ChangePosition{transaction->commit, 0} : ChangePosition{reader_->resolved()};
    unpreviewed_ = TRY(previewer_->next_transaction(position_.commit));
    return transaction != nullptr;
}

Status WatchedChangeReader::preview(const std::set<Oid>& tables) {
    const StreamTransaction* transaction = std::exchange(unpreviewed_, nullptr);
    if (!transaction) {
        previewer_ = TRY(slot_.read(position_.resolved()));
        transaction = TRY(previewer_->next_transaction(position_.commit));
    }
    if (!transaction || transaction->commit != position_.commit)
        return Error(SqlState::kSerializationFailure,
                     "could not read a transaction of the change stream again");
    net_.clear();
    const auto reset = [&](const RelationDescriptor& leaf) {
        for (const Oid table : tables_containing(leaf, *previewer_->catalog()))
            if (tables.contains(table)) net_[table].require_reset();
    };
    const CatalogPtr before = previewer_->catalog();
    for (std::uint64_t sequence = 1;; ++sequence) {
        const StreamChange* change = TRY(previewer_->next_change());
        if (!change) break;
        if (change->kind == StreamChange::Kind::kTruncate) {
            for (const RelationPtr& leaf : change->truncated) reset(*leaf);
        } else if (change->kind != StreamChange::Kind::kMessage) {
            for (const Oid table : tables_containing(*change->table, *previewer_->catalog()))
                if (tables.contains(table)) net_[table].add(sequence, *change);
        }
    }
    // Rewriting a table, or adding or removing a partition, can change rows without recording them.
    const CatalogPtr after = previewer_->catalog();
    for (const auto& [oid, columns] : transaction->converted)
        if (const RelationPtr leaf = after->relation(oid)) reset(*leaf);
    if (before != after)
        for (const Oid table : tables)
            if (storage_of_family(table, *before) != storage_of_family(table, *after))
                net_[table].require_reset();
    has_rows_ = false;
    for (auto& [table, net] : net_) {
        net.finish();
        has_rows_ |= net.has_rows();
    }
    return {};
}

void WatchedChangeReader::add_change(const StreamChange& change, WatchedChangeBatch& batch) {
    using Kind = StreamChange::Kind;
    ++position_.sequence;
    if (change.kind == Kind::kTruncate || change.kind == Kind::kMessage || position_ <= start_)
        return;
    const Catalog& catalog = *reader_->catalog();
    for (const Oid table : tables_containing(*change.table, catalog)) {
        const auto net = net_.find(table);
        if (net == net_.end() || !net->second.has_rows()) continue;
        const auto [before, after] = net->second.rows_of(position_.sequence, change);
        if (!before && !after) continue;
        WatchedChange row{position_, table, change.table->oid};
        if (before)
            row.bytes +=
                changed_row_bytes(row.old_row.emplace(as_watched_row(*before, row, catalog)));
        if (after)
            row.bytes +=
                changed_row_bytes(row.new_row.emplace(as_watched_row(*after, row, catalog)));
        batch.add(std::make_shared<const WatchedChange>(std::move(row)));
    }
}

void WatchedChangeReader::end_transaction(WatchedChangeBatch& batch) {
    position_.sequence = ChangePosition::kEnd;
    for (const auto& [table, net] : net_)
        if (net.needs_reset())
            batch.add(std::make_shared<const WatchedChange>(WatchedChange{position_, table}));
    net_.clear();
}

}  // namespace aerolith
