#pragma once

#include "functions/eval_context.h"
#include "planner/physical/plan.h"

namespace aerolith {

struct PlanHints;

/// The session's settings for parallel query.
struct ParallelSettings {
    int workers = 0;        ///< the setting max_parallel_workers_per_gather
    double min_bytes = 0;   ///< the setting min_parallel_table_scan_size
    double setup_cost = 0;  ///< the setting parallel_setup_cost
    double row_cost = 0;    ///< the setting parallel_tuple_cost
    EvalContext& eval;      // reads further settings on demand, which only large plans need
    const PlanHints* hints = nullptr;
    /// If false, the statement writes, so no other thread may read for it while its operators run.
    bool may_run_ahead = true;
    /// False if the input of a join has effects. A parallel plan that falls back to a serial one builds its hash tables
    /// twice.
    bool may_repeat_builds = true;
    bool may_push_down = true;    ///< false if the first rows are needed early
    bool is_below_limit = false;  ///< whether a LIMIT can stop the node before its last row
};
ParallelSettings parallel_settings(EvalContext& eval, const PlanHints* hints);

/// Parallelizes the plan across threads and, in a cluster, across nodes, wherever that is allowed and lowers the cost.
/// Applies to combinable aggregations, sorts and gathers over the pipeline of a table scan.
void add_parallelism(PhysicalPtr& root, const ParallelSettings& settings);

}  // namespace aerolith
