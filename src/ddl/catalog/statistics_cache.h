#pragma once

#include <optional>

#include "catalog/statistics.h"

namespace aerolith {

class MvccStore;

/// Returns the statistics of the committed catalog row `key`, whose value is `row`, or null if the row has an unknown
/// format. Those of the columns are read from `store` when they are first needed, and are kept in a cache of a sixteenth
/// of the memory limit. They are missing if `store` is null, or if the row has changed meanwhile. Thread-safe.
StoredStatisticsPtr cached_statistics(std::string_view key, std::string_view row, MvccStore* store);
/// Returns the statistics of a row that the caller's transaction has written, which stay in the caller's memory.
StoredStatisticsPtr uncommitted_statistics(std::string_view row);

/// Returns the memory of the cached statistics, including those that are evicted but still in use.
std::int64_t statistics_cache_bytes();
/// Evicts statistics, in the order in which they were read, until at most `bytes` remain or all are in use.
void shrink_statistics_cache(std::int64_t bytes);

/// Returns a copy of `statistics` without the value lists of the largest columns, as needed to fit in
/// catalog_memory::object_limit(), or nullopt if they fit as they are.
std::optional<TableStatistics> shortened_statistics(const TableStatistics& statistics);

}  // namespace aerolith
