#pragma once

#include "functions/eval_context.h"

namespace aerolith {

/// The scan and join methods allowed by the enable_* settings, such as enable_seqscan. A disabled method is still used
/// if there is no alternative.
struct PlanMethods {
    bool seq_scan = true;
    bool index_scan = true;
    bool bitmap_scan = true;  ///< the setting enable_bitmapscan
    bool index_only_scan = true;
    bool hash_join = true;
    bool merge_join = true;
    bool nested_loop = true;
    EvalContext& eval;  ///< reads further settings on demand, which only large plans need
    /// True if the statement reads a security barrier view or a table with row-level security
    bool hides_rows = false;

    /// Reads a setting such as enable_memoize, which few statements need.
    bool is_enabled(std::string_view setting) const;
};

/// The cost penalty for using a disabled method.
inline constexpr double kDisabledCost = 1e10;

PlanMethods plan_methods(EvalContext& eval);

}  // namespace aerolith
