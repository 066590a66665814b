#pragma once

#include <array>
#include <map>
#include <span>

#include "common/result.h"
#include "monitoring/plan_table.h"
#include "monitoring/statement_table.h"

// The history is stored as system rows, which every node has and backups omit. On-disk format; do not change:
//   system index 37: key = kind(u8) start(i64) node(u32) level(u8), big endian
//                    value = the fields of a vector of MetricSample, TopStatement, PlanUse or PlanText
//   The key that is only the index has no row. Writers lock it.
namespace aerolith::history {

inline constexpr std::uint32_t kMonitoringIndex = 37;

/// All times are microseconds since 1970.
inline constexpr std::int64_t kSecond = 1'000'000, kMinute = 60 * kSecond, kHour = 60 * kMinute,
                              kDay = 24 * kHour;
/// A node keeps its records in memory for this long.
inline constexpr std::int64_t kKeptInMemory = kHour;

/// The position of a metric is stored: only append.
enum Metric : std::uint8_t {
    kCpuUsage,
    kMemoryBytes,
    kDiskUsedBytes,
    kDiskFreeBytes,
    kStatementRate,
    kCommitRate,
    kErrorRate,
    kLatencyP50,
    kLatencyP99,
    kConnections,
    kReplicationLag,
    kMetricCount
};
inline constexpr std::array<std::string_view, kMetricCount> kMetricNames{
    "cpu_usage",         "memory_bytes",           "disk_used_bytes",
    "disk_free_bytes",   "statements_per_second",  "commits_per_second",
    "errors_per_second", "latency_p50_seconds",    "latency_p99_seconds",
    "connections",       "replication_lag_seconds"};

struct MetricSample {
    std::int64_t time = 0;
    std::vector<double> values;  ///< by Metric; NaN or missing if there is no value

    void fields(auto& archive) { archive(time, values); }
};

/// A statement with the names that its role and database had at the time.
struct TopStatement {
    StatementRecord::Key key;
    std::string database, role, text;
    StatementPeriod period;

    void fields(auto& archive) { archive(key, database, role, text, period); }
};

struct PlanUse {
    PlanKey key;
    PlanPeriod period;

    void fields(auto& archive) { archive(key, period); }
};

/// A node repeats the description of a plan each day on which it uses the plan. Only the newest is kept.
struct PlanText {
    PlanKey key;
    PlanDescription description;

    void fields(auto& archive) { archive(key, description); }
};

enum class RecordKind : char {
    kMetrics = 'm',
    kStatements = 's',
    kPlanUses = 'p',
    kPlanTexts = 't'
};
/// The longest time that a record covers.
enum class Level : std::uint8_t { kOfMinute, kOfHour, kOfDay };

struct RecordKey {
    RecordKind kind = RecordKind::kMetrics;
    std::int64_t start = 0;
    std::uint32_t node = 0;
    Level level = Level::kOfMinute;

    auto operator<=>(const RecordKey&) const = default;
};
/// Encoded vectors of the items of each RecordKind.
using Records = std::map<RecordKey, std::string>;

/// Adds up the entries of equal statements. Returns the `count` with the highest total time, and the `count` with the
/// highest maximum.
std::vector<TopStatement> top_statements(std::vector<TopStatement> all, std::size_t count);

/// Adds up the entries of equal plans, and returns those with the highest total time.
std::vector<PlanUse> top_plans(const std::vector<PlanUse>& all);

/// Returns the duration in seconds below which `share` of the statements ended, or NaN if there were none. `counts` are
/// the buckets of NodeCounters::durations. Interpolates within a bucket.
double duration_quantile(std::span<const std::uint64_t> counts, double share);

struct HistoryLimits {
    std::int64_t retention = 0;
    std::size_t bytes = 0;
};
/// Merges old records into coarser ones, and deletes those that exceed the limits. A record that does not decode counts
/// as empty.
void compact_records(Records& records, std::int64_t now, const HistoryLimits& limits);

}  // namespace aerolith::history
