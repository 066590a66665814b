#include "planner/physical/division.h"

#include <charconv>
#include <cmath>

#include "planner/fragment/fragment.h"
#include "planner/nodes/hash_join.h"
#include "planner/physical/plan_outline.h"
#include "planner/physical/remote_rows.h"

namespace aerolith {
namespace {

/// The bytes that a pipeline scans, the rows that it repartitions, and the scanned rows that this node lacks.
struct Input {
    double bytes = 0, exchanged = 0, remote = 0;
    double rows = 0;  // that it scans
};
Input input_of(const PhysicalNode& pipeline, const ParallelSettings& settings) {
    if (pipeline.kind == PlanKind::kScan) {
        const auto& scan = static_cast<const PhysicalScan&>(pipeline);
        return {scan.scanned_bytes, 0, scan.scanned_rows * remote_row_fraction(scan, settings.eval),
                scan.scanned_rows};
    }
    Input left = input_of(pipeline.child(), settings);
    if (pipeline.kind == PlanKind::kExchange) left.exchanged += pipeline.rows;
    if (pipeline.kind != PlanKind::kHashJoin) return left;
    const auto& join = static_cast<const PhysicalHashJoin&>(pipeline);
    if (!join.is_colocated && !join.is_partitioned()) return left;
    const Input right = input_of(join.child(1), settings);
    return {left.bytes + right.bytes, left.exchanged + right.exchanged, left.remote + right.remote,
            left.rows + right.rows};
}

/// Returns the storage parameter parallel_workers of the table that `source` scans, or nullopt if there is none.
std::optional<int> requested_workers(const PhysicalNode& source) {
    if (source.kind != PlanKind::kScan) return std::nullopt;
    const std::string_view text =
        static_cast<const PhysicalScan&>(source).table->option("parallel_workers");
    int workers = 0;
    if (std::from_chars(text.data(), text.data() + text.size(), workers).ec != std::errc())
        return std::nullopt;
    return workers;
}

/// By default, adds one worker each time the data size triples, as PostgreSQL does.
int worker_count(const PhysicalNode& source, double bytes, const ParallelSettings& settings) {
    if (const std::optional<int> requested = requested_workers(source))
        return std::min(*requested, settings.workers);
    if (bytes < settings.min_bytes) return 0;
    double ratio = bytes / std::max(settings.min_bytes, 1.0);
    int workers = settings.min_bytes == 0
                      ? settings.workers
                      : 1 + static_cast<int>(std::log(std::max(ratio, 1.0)) / std::log(3.0));
    return std::min(workers, settings.workers);
}

/// Returns the last hint of the kind that applies to a table that `source` divides, or null.
const Hint* hint_for(const PhysicalNode& source, Hint::Kind kind,
                     const ParallelSettings& settings) {
    if (!settings.hints || !settings.hints->has(kind)) return nullptr;
    const RelationNames names = relation_names(source);
    for (const std::string& name : names)
        if (const Hint* hint = settings.hints->find(kind, {name})) return hint;
    for (auto hint = settings.hints->all.rbegin(); hint != settings.hints->all.rend(); ++hint)
        if (hint->kind == kind &&
            (hint->relations.empty() ||
             std::ranges::find_first_of(names, hint->relations) != names.end()))
            return &*hint;
    return nullptr;
}

bool has_join(const PhysicalNode& pipeline) {
    return pipeline.kind == PlanKind::kHashJoin ||
           (!pipeline.children.empty() && has_join(pipeline.child()));
}

bool can_distribute(const PhysicalNode& fragment, EvalContext& eval) {
    if (eval.other_nodes() == 0 || !can_encode_plan(fragment)) return false;
    Result<std::string> enabled = eval.setting("aerolith.enable_distributed", true);
    return enabled.ok() && *enabled == "on" &&
           shipped_size(fragment).bytes <= static_cast<double>(kMaxShippedBytes);
}

double transfer_cost(double rows, double bytes) {
    return 0.15 * rows + 0.004 * bytes;
}

/// Returns the cost that pushing the pipeline down saves, which is negative if it would add cost.
double pushdown_gain(const Exchange& exchange, const PhysicalNode& fragment, const Input& input) {
    constexpr double kSetupCost = 2 * kRemoteCallCost;
    const auto* scan = dynamic_cast<const PhysicalScan*>(exchange.pipeline.pipeline_source());
    // The rows of an index entry would cross the network to the index's node.
    if (!scan || input.exchanged > 0 || input.remote == 0 || (scan->index && !scan->index_only))
        return -1;
    const double read = exchange.share_read * transfer_cost(input.rows, input.bytes);
    const double sent =
        transfer_cost(exchange.rows_sent, exchange.rows_sent * row_bytes(fragment.types));
    const ShippedSize shipped = shipped_size(exchange.pipeline);
    return (read - sent) * input.remote / input.rows - transfer_cost(shipped.rows, shipped.bytes) -
           kSetupCost;
}

}  // namespace

double number_setting(EvalContext& eval, std::string_view name) {
    Result<std::string> text = eval.setting(name, true);
    double value = 0;
    if (!text.ok()) return value;
    const char* end = text->data() + text->size();
    std::string_view unit(std::from_chars(text->data(), end, value).ptr, end);
    for (auto [suffix, factor] : {std::pair<std::string_view, double>("kB", 1 << 10),
                                  {"MB", 1 << 20},
                                  {"GB", 1 << 30},
                                  {"TB", 1LL << 40}}) {
        if (unit == suffix) value *= factor;
    }
    return value;
}

ParallelSettings parallel_settings(EvalContext& eval, const PlanHints* hints) {
    ParallelSettings settings{.eval = eval, .hints = hints};
    settings.workers = static_cast<int>(number_setting(eval, "max_parallel_workers_per_gather"));
    settings.min_bytes = number_setting(eval, "min_parallel_table_scan_size");
    settings.setup_cost = number_setting(eval, "parallel_setup_cost");
    settings.row_cost = number_setting(eval, "parallel_tuple_cost");
    return settings;
}

double parallelism_setup_cost(const Parallelism& division, const ParallelSettings& settings) {
    double cost = division.workers > 0 ? settings.setup_cost : 0;
    if (division.nodes > 0)
        cost += number_setting(settings.eval, "aerolith.distributed_setup_cost");
    return cost;
}

double parallel_cost(const Exchange& exchange, const Parallelism& division,
                     const ParallelSettings& settings) {
    double cost = parallelism_setup_cost(division, settings) +
                  exchange.pipeline.cost / (division.workers + 1) / (division.nodes + 1);
    if (division.workers > 0) cost += exchange.rows_passed * settings.row_cost;
    if (division.nodes > 0) {
        const double back = exchange.rows_sent * division.nodes / (division.nodes + 1);
        const double there = shipped_size(exchange.pipeline).rows * division.nodes;
        const double between =
            input_of(exchange.pipeline, settings).exchanged * division.nodes / (division.nodes + 1);
        cost += (back + there + between) *
                number_setting(settings.eval, "aerolith.distributed_tuple_cost");
    }
    return cost;
}

double push_down_source(PhysicalNode& pipeline, const ParallelSettings& settings) {
    const PhysicalNode* source = pipeline.pipeline_source();
    if (!settings.may_push_down || !source || source->kind != PlanKind::kScan ||
        !has_join(pipeline) || !can_distribute(*source, settings.eval))
        return 0;
    if (const Hint* placement = hint_for(*source, Hint::Kind::kPlacement, settings);
        placement && placement->allows(Hint::kLocal))
        return 0;
    const double gain =
        pushdown_gain({*source, source->rows, source->rows}, *source, input_of(*source, settings));
    if (gain <= 0) return 0;
    PhysicalNode* scan = &pipeline;
    while (scan != source) scan = scan->children[0].get();
    static_cast<PhysicalScan*>(scan)->is_pushed_down_alone = true;
    return gain;
}

Parallelism best_parallelism(const Exchange& exchange, const PhysicalNode& fragment,
                             const ParallelSettings& settings) {
    Parallelism best;
    const PhysicalNode* source = exchange.pipeline.pipeline_source();
    if (!source || (!settings.may_repeat_builds && has_join(exchange.pipeline))) return best;
    const Input input = input_of(exchange.pipeline, settings);
    // The threads also share the work of the aggregation itself.
    const double own =
        fragment.kind == PlanKind::kAggregate ? fragment.cost - exchange.pipeline.cost : 0;
    double least = exchange.pipeline.cost + own;
    auto consider = [&](Parallelism division) {
        const double cost =
            parallel_cost(exchange, division, settings) + own / (division.workers + 1);
        if (cost > least) return;
        best = division;
        least = cost;
    };
    const bool may_spread = settings.may_run_ahead && exchange.share_read == 1;
    const Hint *threads = hint_for(*source, Hint::Kind::kParallel, settings),
               *placement = hint_for(*source, Hint::Kind::kPlacement, settings);
    const int workers =
        !may_spread ? 0
        : threads
            ? std::min(threads->workers,
                       static_cast<int>(number_setting(settings.eval, "max_parallel_workers")))
            : worker_count(*source, input.bytes, settings);
    const bool needs_workers = workers > 0 && threads && threads->is_hard;
    if (needs_workers) least = HUGE_VAL;
    if (workers > 0) consider({workers, 0});
    if ((placement && placement->allows(Hint::kLocal)) || !can_distribute(fragment, settings.eval))
        return best;
    if (placement && may_spread) return {workers, static_cast<int>(settings.eval.other_nodes())};
    if (input.remote > 0) {
        least += transfer_cost(input.remote, input.bytes * input.remote / input.rows);
        const double gain = settings.may_push_down && !needs_workers
                                ? pushdown_gain(exchange, fragment, input)
                                : -1;
        if (gain > 0) {
            best = {.is_pushed_down = true};
            least -= gain;
        }
    }
    if (may_spread &&
        input.bytes >= number_setting(settings.eval, "aerolith.min_distributed_scan_size"))
        consider({workers, static_cast<int>(settings.eval.other_nodes())});
    return best;
}

}  // namespace aerolith
