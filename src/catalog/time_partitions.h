#pragma once

#include "catalog/catalog.h"
#include "types/value.h"

// Tables that are partitioned by time; see docs/guides/time-series.md. A *time* is the integer that represents a value of an
// integer type, date, timestamp or timestamptz.
namespace aerolith {

inline constexpr std::string_view kPartitionIntervalOption = "partition_interval",
                                  kDropAfterOption = "drop_after", kColdAfterOption = "cold_after";

bool is_time_type(Oid type);
/// REQUIRES: is_time_type() holds for the type, and the value is not NULL.
std::int64_t time_of(const Value& value);
/// Returns NULL if the time is outside the finite range of the type.
Value time_value(Type type, __int128 time);

/// Returns the key of a table that is partitioned by the range of one time column, and otherwise null.
const IndexColumn* time_key(const RelationDescriptor& table);
/// Returns whether an insert creates the partitions that the table lacks.
inline bool has_partition_interval(const RelationDescriptor& table) {
    return table.partition_key && !table.option(kPartitionIntervalOption).empty();
}
/// Parses the value of `partition_interval` into the units of a time of `type`. Fails with 22023 unless it is positive.
Result<std::int64_t> parse_partition_interval(std::string_view text, Type type);
/// Parses an interval. Fails with 22023 if it is negative or infinite.
Result<Interval> parse_age(std::string_view option, std::string_view text);

/// The times that a partition holds: `low` <= time < `high`.
struct TimeRange {
    static constexpr __int128 kUnbounded = __int128{1} << 100;
    __int128 low = 0, high = 0;
};
/// Returns nullopt for the default partition. REQUIRES: `type` is that of the parent's time_key().
std::optional<TimeRange> time_range(const RelationDescriptor& partition, Type type);

}  // namespace aerolith
