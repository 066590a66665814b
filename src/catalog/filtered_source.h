#pragma once

#include <optional>

#include "catalog/virtual_table.h"

namespace aerolith {

/// Selects catalog objects by OID and name. An empty filter accepts every object.
struct ObjectFilter {
    std::optional<Oid> oid;
    std::optional<std::string> name;

    bool accepts(Oid object, std::string_view object_name) const {
        return (!oid || *oid == object) && (!name || *name == object_name);
    }
};

/// Produces the rows that a system table has for single objects. Migration tools alternate between DDL and lookups, so
/// they would otherwise rebuild the whole table for every lookup.
struct FilteredSource {
    /// Emits at least the rows of the objects that the filter accepts, in the order of the whole table.
    using Reader = std::function<Status(const ObjectFilter&, const VirtualTable::Emit&)>;

    /// The 1-based positions of the columns with the object's OID and name; 0 if there is none.
    std::int16_t oid_column = 0, name_column = 0;
    /// Returns a reader of the session's current catalog. The reader does not see later DDL.
    std::function<Reader(SystemViewContext& context)> open;

    /// Registers the source of a table. REQUIRES: no session has started, and the table has a `version`.
    static void install(Oid table, FilteredSource source);
    /// Returns the source of a table, or null if it has none. Thread-safe.
    static const FilteredSource* find(Oid table);
};

}  // namespace aerolith
