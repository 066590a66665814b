#pragma once

#include "executor/context.h"

namespace aerolith {

/// The rows that an index expects to be nearest to a value, with lower bounds of their distances.
struct DistanceBounds {
    struct Candidate {
        std::string key;  ///< a storage key of the table, which need not have a row
        double bound;
    };
    /// In ascending order of their bounds. If a key repeats, only its first bound must hold.
    std::vector<Candidate> rows;
    /// A lower bound for all other rows whose distance is not NULL, and at least the last bound in `rows`.
    double others = 0;
    bool is_last = false;  ///< a search for more rows would return no more
};

/// The search of an IndexKind::distance_path. The scan computes the exact distances and sorts by them, so bounds that
/// are too low, and rows that no longer exist, cost only time.
class DistanceSearch {
  public:
    virtual ~DistanceSearch() = default;
    /// Returns at least `count` rows, unless DistanceBounds::is_last is set. The scan repeats the call with growing
    /// counts of up to max_distance_bounds().
    virtual Result<DistanceBounds> nearest(std::size_t count) = 0;
};

/// Returns the number of rows that a DistanceSearch may return at once.
inline std::size_t max_distance_bounds(const ExecContext& context) {
    constexpr std::size_t kMinRows = 4096, kBytesOfRow = 128;
    return std::max(kMinRows, context.settings.work_mem_bytes / kBytesOfRow);
}

}  // namespace aerolith
