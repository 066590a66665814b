#pragma once

#include "catalog/catalog.h"
#include "catalog/filtered_source.h"

// The system catalogs list the overflow storage of a table (executor/overflow) as a TOAST table with one index. Like a
// primary key, that index is the key order of the storage itself. Both descriptors are derived from the main table.
// Their OIDs are the IDs of its overflow storage and of its row storage, which no other object has as its OID.
namespace aerolith {

inline constexpr Oid kToastSchema = 99;

/// Returns the schema pg_toast, which every database has without storing it.
SchemaPtr toast_schema();

/// A TOAST table or its index. False if there is no such relation.
struct ToastRelation {
    RelationPtr main;
    bool is_index = false;

    explicit operator bool() const { return main != nullptr; }
    /// Returns the OID, which changes when the main table is rewritten or truncated.
    Oid oid() const { return is_index ? main->storage : main->overflow; }
    std::string name() const;
    /// Returns a new descriptor of the TOAST table, including its index. It is not suitable for reading rows.
    RelationPtr table() const;
};

/// Returns the TOAST table or index with this OID.
ToastRelation find_toast(Oid oid, const Catalog& catalog);
/// Returns the relation with this name in pg_toast.
ToastRelation find_toast(std::string_view name, const Catalog& catalog);
/// Returns the descriptors of at least those TOAST tables for which `filter` accepts the table or its index.
std::vector<RelationPtr> toast_tables(const ObjectFilter& filter, const Catalog& catalog);

}  // namespace aerolith
