#pragma once

#include <fmt/format.h>

#include <atomic>

#include "harness/cluster_queries.h"

namespace aerolith::testing {

/// Counts how many generated statements really tested a result. Thread-safe.
struct ComparisonCounts {
    std::atomic<int> compared{0};        ///< both sides returned a result
    std::atomic<int> failed_on_both{0};  ///< both sides returned an error
    std::atomic<int> skipped{0};         ///< there was no reference result

    /// Prints the counts. Throws if fewer than `min_percent` of the statements were compared. A short run, such as
    /// the reproduction of one seed, only has to contain a statement that was not skipped.
    void report(int min_percent) const {
        constexpr int kMinSample = 100;
        const long total = compared + failed_on_both + skipped;
        fmt::print("{} compared, {} failed on both sides, {} skipped\n", compared.load(),
                   failed_on_both.load(), skipped.load());
        expect(skipped < total, "no statement was compared");
        expect(total < kMinSample || 100L * compared >= min_percent * total,
               fmt::format("fewer than {} % of the statements were compared", min_percent));
    }
};

}  // namespace aerolith::testing
