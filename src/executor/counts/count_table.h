#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <vector>

#include "common/oid.h"

namespace aerolith {

/// PostgreSQL 15 manual, 28.2 "The Cumulative Statistics System". Nodes tell each other the numbers:
/// new ones go at the end.
enum class Count : std::uint8_t {
    kScans,
    kReturned,  ///< rows that sequential scans of a table have read; entries of an index
    kFetched,   ///< rows that bitmap scans of a table have read; rows through an index
    kInserted,
    kUpdated,
    kDeleted,
    kGrowth,   ///< rows more than its statistics say
    kChanged,  ///< rows since they were gathered
    kVacuums,
    kAnalyses,
    kAutoAnalyses,
    // Microseconds of Unix: the latest counts.
    kLastVacuum,
    kLastAnalysis,
    kLastAutoAnalysis,
    kLastReset,
    // Of databases.
    kCommits,
    kRollbacks,
    kDeadlocks,
    kSessions,
    kTempFiles,
    kTempBytes,
    kActiveMicros,
    kEnd
};

/// Some of them, a bit for each.
using CountSet = std::uint32_t;
constexpr CountSet bit_of(Count count) {
    return CountSet{1} << static_cast<unsigned>(count);
}

struct Counts {
    std::int64_t operator[](Count count) const { return values[static_cast<std::size_t>(count)]; }
    void add(Count count, std::int64_t amount);
    void add(const Counts& other, CountSet which = ~CountSet{0});

    std::array<std::int64_t, static_cast<std::size_t>(Count::kEnd)> values{};
};

/// A table or an index; with no relation the database itself.
struct CountedObject {
    Oid database = kInvalidOid, relation = kInvalidOid;
    auto operator<=>(const CountedObject&) const = default;
};
using CountsByObject = std::map<CountedObject, Counts>;

/// What a database has of its relations as well.
inline constexpr CountSet kRowCounts = bit_of(Count::kReturned) | bit_of(Count::kFetched) |
                                       bit_of(Count::kInserted) | bit_of(Count::kUpdated) |
                                       bit_of(Count::kDeleted);

/// What one node has counted since it started; the cluster's numbers are the sums of its nodes'.
/// Thread-safe: threads count in stripes of their own.
class CountTable {
  public:
    using Amounts = std::initializer_list<std::pair<Count, std::int64_t>>;

    void add(const CountedObject& object, Amounts amounts);
    /// Without a relation: of the database and all in it.
    void reset(const CountedObject& object, CountSet which);
    /// What was dropped leaves its kRowCounts to its database.
    void forget(const CountedObject& object);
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
