#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <vector>

#include "common/oid.h"

namespace aerolith {

/// The cumulative statistics counters (PostgreSQL 15 manual, 28.2 "The Cumulative Statistics System"). The enumerator
/// values are sent between nodes, so add new ones at the end.
enum class Count : std::uint8_t {
    kScans,
    kReturned,  ///< table: rows read by sequential scans; index: entries read
    kFetched,   ///< table: rows read by bitmap scans; index: rows fetched
    kInserted,
    kUpdated,
    kDeleted,
    kGrowth,   ///< rows gained since the row count in the table's statistics
    kChanged,  ///< rows modified since the last ANALYZE
    kVacuums,
    kAnalyses,
    kAutoAnalyses,
    // Timestamps in microseconds since the Unix epoch. They are merged by taking the maximum.
    kLastVacuum,
    kLastAnalysis,
    kLastAutoAnalysis,
    kLastReset,
    // Per-database counters.
    kCommits,
    kRollbacks,
    kDeadlocks,
    kSessions,
    kTempFiles,
    kTempBytes,
    kActiveMicros,
    // Per-function counters.
    kCalls,
    kTotalNanos,
    kSelfNanos,  ///< excludes the time in other tracked functions
    // Further per-table counters.
    kDeadRows,  ///< estimated number of row versions that await garbage collection
    kEnd,
    /// Of a table or index. Only a database has a reset time, so the two timestamps share a position.
    kLastScan = kLastReset,
};

/// A set of counters, one bit per Count.
using CountSet = std::uint32_t;
constexpr CountSet bit_of(Count count) {
    return CountSet{1} << static_cast<unsigned>(count);
}

/// The value of every counter for one object. add() sums counters and keeps the later of two timestamps.
struct Counts {
    std::int64_t operator[](Count count) const { return values[static_cast<std::size_t>(count)]; }
    void add(Count count, std::int64_t amount);
    void add(const Counts& other, CountSet which = ~CountSet{0});

    std::array<std::int64_t, static_cast<std::size_t>(Count::kEnd)> values{};
};

/// Identifies a table, an index or a function, or the database itself if `relation` is invalid.
struct CountedObject {
    Oid database = kInvalidOid, relation = kInvalidOid;
    auto operator<=>(const CountedObject&) const = default;
};
using CountsByObject = std::map<CountedObject, Counts>;

/// The counters of relations that are also included in their database's totals.
inline constexpr CountSet kRowCounts = bit_of(Count::kReturned) | bit_of(Count::kFetched) |
                                       bit_of(Count::kInserted) | bit_of(Count::kUpdated) |
                                       bit_of(Count::kDeleted);

/// The counters that one node has accumulated since it started. Cluster-wide values are the sums over all nodes.
/// Thread-safe; striped by CPU to avoid contention.
class CountTable {
  public:
    using Amounts = std::initializer_list<std::pair<Count, std::int64_t>>;

    void add(const CountedObject& object, Amounts amounts);
    /// Zeroes the counters in `which`. If `object` is a database, also zeroes those of all its relations.
    void reset(const CountedObject& object, CountSet which);
    /// Removes the counters of a dropped object. A relation's kRowCounts are added to its database.
    void discard(const CountedObject& object);
    CountsByObject read() const;
    Counts read(const CountedObject& object) const;

  private:
    struct alignas(64) Stripe {
        mutable std::mutex mutex;
        CountsByObject counts;
    };
    std::array<Stripe, 16> stripes_;
};

}  // namespace aerolith
