#pragma once

#include "ddl/access/disclose.h"

namespace aerolith {

/// Discloses the statistics of each analyzed column that `is_wanted`. Returns the columns that a view may show.
inline Result<std::vector<Disclosure>> disclose_statistics(
    const std::function<bool(const RelationDescriptor&, std::int16_t)>& is_wanted,
    StatementContext& session) {
    std::vector<Disclosure> all;
    for (const auto& [oid, table] : session.catalog().relations()) {
        const TableStatisticsPtr statistics = session.catalog().statistics(oid);
        if (!statistics) continue;
        std::set<std::int16_t> columns;
        for (const auto& [number, column] : statistics->columns)
            if (!table->column(number).dropped && is_wanted(*table, number)) columns.insert(number);
        if (!columns.empty()) all.push_back({ValueExit::kStatistics, table, std::move(columns)});
    }
    TRY(disclose_all(all, session));
    return all;
}

}  // namespace aerolith
