#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "types/type.h"
#include "types/value.h"

namespace aerolith {

class Catalog;
struct SystemViewContext;  // the state that VirtualTable::produce may read

/// A table of pg_catalog, information_schema or aerolith whose rows are computed. Declared here so
/// that the planner can name it; implemented in `sysviews`.
struct VirtualTable {
    struct Column {
        std::string name;
        Type type;
    };
    Oid oid = kInvalidOid;  // the same OID as in PostgreSQL, if the table exists there
    std::string schema;
    std::string name;
    std::string summary;
    std::vector<Column> columns;
    /// Receives one row, with one value per column. `produce` calls it for each row and stops at the first error.
    using Emit = std::function<Status(std::vector<Value>)>;
    std::function<Status(SystemViewContext& context, const Emit& emit)> produce;
    /// Returns a cache key: equal strings guarantee that `produce` returns the same rows, even in another session. Null
    /// if the rows can change at any time.
    std::string (*version)(SystemViewContext& context) = nullptr;
    /// If not empty, the table is a view defined by this query over other system tables, and `produce` is null.
    std::string view_sql;
    /// Whether pg_class lists it as a view, however its rows are computed.
    bool is_view = false;
};

/// The registry of all virtual tables. sysviews, a higher layer, installs them once at startup, before the first
/// session. find() returns null if the table does not exist.
class VirtualTables {
  public:
    static void install(std::vector<VirtualTable> tables, Catalog keys);
    static const VirtualTable* find(std::string_view schema, std::string_view name);
    static const VirtualTable* find(Oid oid);
    static const std::vector<VirtualTable>& all();
    /// Returns a catalog in which each virtual table that has unique keys appears as an ordinary table, with one index
    /// per key.
    static const Catalog& keys();
};

}  // namespace aerolith
