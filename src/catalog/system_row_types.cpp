#include "catalog/system_row_types.h"

#include <algorithm>
#include <map>

#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

std::map<Oid, const VirtualTable*>& tables_by_row_type() {
    static std::map<Oid, const VirtualTable*> tables;
    return tables;
}

}  // namespace

// Descriptors store these OIDs, so the numbering must not change. The array type has the preceding OID.
Oid system_row_type(Oid table) {
    constexpr Oid kOfCatalogs = 13601, kOfOwnViews = 13801, kFirstOwnView = 15000;
    if (table >= kFirstOwnView) return kOfOwnViews + 2 * (table - kFirstOwnView);
    if (table >= kFirstCatalogType) return table + 2;  // as in PostgreSQL
    // The tables below kFirstCatalogType are exactly the catalogs of PostgreSQL 15.
    const auto rank = std::ranges::count_if(
        VirtualTables::all(), [&](const VirtualTable& other) { return other.oid < table; });
    return kOfCatalogs + 2 * static_cast<Oid>(rank);
}

void publish_system_row_types() {
    for (const VirtualTable& table : VirtualTables::all()) {
        const Oid type = system_row_type(table.oid);
        std::vector<RowTypeField> fields;
        for (const VirtualTable::Column& column : table.columns)
            fields.push_back({column.name, column.type});
        const TypeInfo& row =
            publish_type(make_row_type(type, table.name, type - 1, std::move(fields)));
        publish_type(make_array_type(row.array, row));
        tables_by_row_type()[type] = &table;
    }
}

const VirtualTable* system_table_of_type(Oid type) {
    const auto found = tables_by_row_type().find(type);
    return found == tables_by_row_type().end() ? nullptr : found->second;
}

}  // namespace aerolith
