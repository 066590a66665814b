#pragma once

#include "functions/eval_context.h"

namespace aerolith {

/// The methods that enable_seqscan and its kin leave to the planner. One that is off is still taken
/// where nothing else can do the work.
struct PlanMethods {
    bool seq_scan = true;
    bool index_scan = true;
    bool bitmap_scan = true;  ///< enable_bitmapscan
    bool index_only_scan = true;
    bool hash_join = true;
    bool merge_join = true;
    bool nested_loop = true;
    EvalContext& eval;        ///< for what only a plan over much data asks
    bool hides_rows = false;  ///< see RuleContext

    /// Reads a setting such as enable_memoize, which few statements need.
    bool is_enabled(std::string_view setting) const;
};

/// What choosing a method that is off adds to a cost.
inline constexpr double kDisabledCost = 1e10;

PlanMethods plan_methods(EvalContext& eval);

}  // namespace aerolith
