#include "ddl/catalog/past_catalog.h"

#include "catalog/incremental_view.h"

#include <algorithm>
#include "catalog/cold_rows.h"

namespace aerolith {
namespace {

bool had_index(const RelationDescriptor* then, IndexId storage) {
    return then && std::ranges::any_of(then->indexes, [&](const IndexDescriptor& index) {
               return index.storage == storage && index.valid;
           });
}

/// Returns a copy of `newest` marked for an older snapshot, or nullptr if it needs no marks.
RelationPtr with_marks(const RelationDescriptor& newest, const RelationDescriptor* then) {
    std::shared_ptr<RelationDescriptor> marked;
    const bool has_other_rows = !then || then->storage != newest.storage;
    if (newest.was_copied && has_other_rows && !newest.too_new) {
        marked = std::make_shared<RelationDescriptor>(newest);
        marked->too_new = true;
    }
    if (newest.detach_pending && then && !then->detach_pending && !newest.attached_for_snapshot) {
        if (!marked) marked = std::make_shared<RelationDescriptor>(newest);
        marked->attached_for_snapshot = true;
    }
    for (std::size_t i = 0; i < newest.indexes.size(); ++i) {
        const IndexId storage = newest.indexes[i].storage;
        const bool known = newest.indexes[i].too_new || storage == newest.storage;
        if (known || had_index(then, storage)) continue;
        if (!marked) marked = std::make_shared<RelationDescriptor>(newest);
        marked->indexes[i].too_new = true;
    }
    return marked;
}

/// Rows in the old storage have the column types and key order that the table had at that time.
RelationPtr as_it_was(const RelationDescriptor& newest, const RelationDescriptor* then) {
    // A table that has since been partitioned has children that it lacked.
    if (!then || newest.storage == then->storage ||
        bool(newest.partition_key) != bool(then->partition_key))
        return with_marks(newest, then);
    auto past = std::make_shared<RelationDescriptor>(newest);
    past->storage = then->storage;
    past->overflow = then->overflow;
    if (view_state_storage(newest) != 0) set_view_state_storage(*past, view_state_storage(*then));
    if (const Result<ColdRows> rows = cold_rows(*then); rows.ok())
        set_cold_rows(*past, is_cold(*then) ? &*rows : nullptr);
    past->too_new = false;
    past->key_columns = then->key_columns;
    past->sharding = then->sharding;
    past->indexes = then->indexes;
    for (ColumnDescriptor& column : past->columns) {
        const auto old = std::ranges::find(then->columns, column.number, &ColumnDescriptor::number);
        if (old != then->columns.end()) column.type = old->type;
    }
    return past;
}

template <class Change>
CatalogPtr changed(const CatalogPtr& newest, const Catalog& then, Change change) {
    std::shared_ptr<Catalog> copy;
    for (const auto& [oid, relation] : newest->relations()) {
        RelationPtr other = change(*relation, then.relation(oid).get());
        if (!other) continue;
        if (!copy) copy = std::make_shared<Catalog>(*newest);
        copy->add(std::move(other));
    }
    if (!copy) return newest;
    copy->set_version(0);
    return copy;
}

}  // namespace

Status check_readable_as_of(const RelationDescriptor& table, const Catalog& newest,
                            const Catalog& then) {
    if (!table.has_rows()) return {};
    if (!then.relation(table.oid)) {
        if (!table.parents.empty()) return {};
        return error(SqlState::kUndefinedTable, "table \"{}\" did not exist at the requested time",
                     table.name)
            .hint("Use UNDROP TABLE ... AS to restore a dropped table that had this name.");
    }
    std::vector<Oid> children;
    for (const Oid child : newest.children(table.oid))
        if (then.relation(child)) children.push_back(child);
    if (std::ranges::is_permutation(children, then.children(table.oid))) return {};
    return error(SqlState::kFeatureNotSupported,
                 "table \"{}\" had different partitions or child tables at the requested time",
                 table.name)
        .hint(
            "Query each partition or child table separately. Use UNDROP TABLE to restore a dropped "
            "one.");
}

CatalogPtr catalog_for_older_snapshot(const CatalogPtr& newest, const Catalog& then) {
    return changed(newest, then, with_marks);
}

CatalogPtr catalog_as_of(const CatalogPtr& newest, const Catalog& then,
                         const std::function<bool(const RelationDescriptor&)>& has_written) {
    return changed(newest, then,
                   [&](const RelationDescriptor& table, const RelationDescriptor* old) {
                       return has_written(table) ? with_marks(table, old) : as_it_was(table, old);
                   });
}

}  // namespace aerolith
