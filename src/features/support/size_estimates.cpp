#include "features/support/size_estimates.h"

#include "ddl/catalog/catalog_store.h"

namespace aerolith {

Status set_size_estimates(Oid table, std::optional<double> rows, std::optional<double> pages,
                          StatementContext& session) {
    constexpr double kPageBytes = 8192;
    const TableStatisticsPtr old = session.catalog().statistics(table);
    if (rows ? *rows < 0 : !old) return {};
    TableStatistics statistics = old ? *old : TableStatistics();
    statistics.rows = rows.value_or(statistics.rows);
    if (pages) statistics.bytes = std::max(*pages * kPageBytes - 1, 0.0);
    TRY(session.store().put(table, statistics));
    return session.catalog_changed();
}

}  // namespace aerolith
