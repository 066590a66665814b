#pragma once

#include "planner/physical/parallel.h"

namespace aerolith {

/// The cost inputs for parallelizing a pipeline. `rows_passed` is the number of rows that worker threads pass to the
/// statement's thread, and `rows_sent` the number that cross the network.
struct Exchange {
    const PhysicalNode& pipeline;
    double rows_passed = 0;
    double rows_sent = 0;
    double share_read = 1;  ///< the fraction of the input after which a LIMIT ends the pipeline
};

/// Returns the cheapest number of workers and nodes for the pipeline, which may be none. `fragment` is the part of the
/// plan that other nodes would run.
Parallelism best_parallelism(const Exchange& exchange, const PhysicalNode& fragment,
                             const ParallelSettings& settings);
/// Sets PhysicalScan::is_pushed_down_alone for the source of a pipeline with joins, if that pays. Returns the cost that it
/// saves, or 0.
double push_down_source(PhysicalNode& pipeline, const ParallelSettings& settings);
/// Returns the numeric value of a setting, in bytes if it has a memory unit. Returns 0 if it cannot be read.
double number_setting(EvalContext& eval, std::string_view name);
/// Returns the fixed cost of starting the workers and remote nodes of `division`.
double parallelism_setup_cost(const Parallelism& division, const ParallelSettings& settings);
/// Returns the total cost of the pipeline under `division`, including setup and row transfer.
double parallel_cost(const Exchange& exchange, const Parallelism& division,
                     const ParallelSettings& settings);

}  // namespace aerolith
