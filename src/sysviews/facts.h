#pragma once

#include <span>
#include <string_view>

#include "common/oid.h"
#include "types/type.h"

namespace aerolith {

/// The definition of a system table's column, from facts/tables.def.
struct ColumnFact {
    std::string_view name;
    Type type;
    bool not_null;
};

/// The definition of a system table or view.
struct TableFact {
    Oid oid;
    std::string_view schema, name;
    char kind;  // pg_class.relkind
    std::span<const ColumnFact> columns;
};

std::span<const TableFact> table_facts();
/// Returns the system table or view with this OID, or nullptr if there is none.
const TableFact* find_table_fact(Oid oid);
/// Returns the column type that the catalog reports. In information_schema this is a domain over the type of the
/// values.
Type declared_type(const TableFact& table, const ColumnFact& column);
/// Returns whether a column of a system table is declared NOT NULL. Returns false for an unknown table or column.
bool is_not_null(Oid table, std::string_view column);

}  // namespace aerolith
