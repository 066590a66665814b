#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "catalog/statistics.h"
#include "common/result.h"

namespace aerolith {

/// Serializes the results of ANALYZE: a format byte, the row and byte counts, then the statistics of each column.
std::string encode_statistics(const TableStatistics& statistics);
/// Decodes the output of encode_statistics(). If `map_oid` is set, it translates the OIDs of types and indexes. Fails with
/// XX001 for an unknown format. A column whose values no longer fit their type loses its common values and histogram.
Result<TableStatistics> decode_statistics(std::string_view bytes,
                                          const std::function<Oid(Oid)>& map_oid = {});
/// Decodes only the totals.
Result<StatisticsTotals> decode_statistics_totals(std::string_view bytes);

}  // namespace aerolith
