#pragma once

#include "server/migrate/connection.h"

namespace aerolith::migrate {

/// A table, sequence or materialized view of the source whose contents are migrated. Names are quoted for SQL.
struct SourceRelation {
    std::string name;
    std::string columns;
    /// The columns that are not generated.
    std::string writable_columns;
    /// The WHERE clause that selects the user's rows in a configuration table of an extension.
    std::string filter;
    /// Why logical replication cannot carry the table, which is then copied at cutover. Empty if it can.
    std::string obstacle;
    std::uint64_t bytes = 0;

    bool is_streamed() const { return obstacle.empty(); }
};

/// Lists the relations with the given pg_class.relkind by name. Partitions count as tables ("r"). Omits temporary
/// relations, unpopulated materialized views, and relations that an extension fills.
Result<std::vector<SourceRelation>> list_relations(Connection& source, const char* kind);

/// Returns a size such as "12 MB".
std::string format_size(std::uint64_t bytes);

}  // namespace aerolith::migrate
