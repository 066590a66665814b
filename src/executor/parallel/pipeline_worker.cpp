#include "executor/parallel/fragment_reads.h"
#include "executor/parallel/partitioned_sides.h"

namespace aerolith {
namespace {

/// Visits the nodes in the order of a remote node's copy of the plan. An input that is sent as rows counts as nullptr.
void each_below(const PhysicalNode& node, const std::function<void(const PhysicalNode*)>& visit) {
    visit(&node);
    const auto* join =
        node.kind == PlanKind::kHashJoin ? static_cast<const PhysicalHashJoin*>(&node) : nullptr;
    if (node.children.empty() || (join && join->is_partitioned())) return;
    each_below(node.child(), visit);
    if (join && join->is_colocated)
        each_below(node.child(1), visit);
    else if (join)
        visit(nullptr);
}

}  // namespace

ParallelPipeline::Worker::Worker(ParallelPipeline& pipeline, RemoteFragment* remote)
    : pipeline(pipeline),
      remote(remote),
      eval(pipeline.context_.eval, pipeline.stop_),
      context{pipeline.context_.transaction,
              pipeline.context_.snapshot,
              eval,
              pipeline.context_.temp,
              {pipeline.context_.node.row_ids}} {
    context.settings = pipeline.context_.settings;
    context.statement.parameters = pipeline.context_.statement.parameters;
    context.statement.variables = pipeline.context_.statement.variables;
    context.worker.correlations = pipeline.context_.worker.correlations;
    context.worker.filters = pipeline.context_.worker.filters;
    context.node.cluster = pipeline.context_.node.cluster;
    context.node.fragments = pipeline.context_.node.fragments;
    context.node.counts = pipeline.context_.node.counts;
    context.session.database = pipeline.context_.session.database;
    context.statement.reads_once = pipeline.context_.statement.reads_once;
    context.worker.scope = &pipeline.scope_;
    if (pipeline.context_.worker.statistics) context.worker.statistics = &statistics;
    context.worker.only_counts_rows = pipeline.context_.worker.only_counts_rows;
    if (!remote) tree = make_operator_tree(pipeline.divided_.pipeline, context);
}

Status ParallelPipeline::Worker::run(std::size_t part, PushTarget& target) {
    context.worker.scan_range = &pipeline.spans_[part];
    context.worker.partition = part;
    TRY(remote ? run_there(part, target) : run_here(target));
    ++counted.parts;
    return {};
}

Status ParallelPipeline::Worker::run_here(PushTarget& target) {
    if (!context.worker.statistics) return tree->run(target);
    const std::int64_t start = system_clock().monotonic_nanos();
    TransformTarget counting(target, [&](Chunk& chunk) {
        counted.rows += chunk.size;
        return target.push(chunk);
    });
    TRY(tree->run(counting));
    counted.nanoseconds += system_clock().monotonic_nanos() - start;
    return {};
}

Status ParallelPipeline::Worker::run_there(std::size_t part, PushTarget& target) {
    passes_rows = false;
    RowSpool rows = remote->new_spool();
    RemoteFragment::PartResult result = TRY(remote->run(part, pipeline.spans_[part], rows, eval));
    TRY(note_remote_reads(pipeline.scope_, pipeline.spans_[part], context));
    passes_rows = true;
    TRY(rows.read(target, eval));
    counted.rows += result.rows;
    counted.bytes += result.bytes;
    counted.nanoseconds += result.nanoseconds;
    add(result.measurements);
    return {};
}

/// Adds the statistics from another node, whose plan is a copy of the fragment.
void ParallelPipeline::Worker::add(const std::vector<NodeMeasurement>& measurements) {
    std::size_t at = 0;
    const PhysicalNode& fragment = pipeline.divided_.fragment;
    each_below(fragment, [&](const PhysicalNode* node) {
        if (at >= measurements.size()) return;
        const NodeMeasurement& of = measurements[at++];
        if (!node) return;
        PlanNodeStatistics& total = statistics[node];
        total.rows += of.rows;
        total.loops += of.loops;
        total.nanoseconds += of.nanoseconds;
        total.first_row_nanoseconds =
            std::max(total.first_row_nanoseconds, of.first_row_nanoseconds);
    });
}

std::vector<std::string> ParallelPipeline::report() {
    if (!context_.worker.statistics) return {};
    if (sides_) sides_->report();
    std::map<RaftNode, Worker::Counted> nodes;
    for (const std::unique_ptr<Worker>& worker : workers_) {
        for (auto& [node, counted] : worker->statistics) {
            PlanNodeStatistics& total = (*context_.worker.statistics)[node];
            total.rows += counted.rows;
            total.blocks_read += counted.blocks_read;
            total.blocks_skipped += counted.blocks_skipped;
            total.filtered += counted.filtered;
            total.large_values_read += counted.large_values_read;
            total.pieces_read += counted.pieces_read;
            total.nanoseconds += counted.nanoseconds;
            if (counted.loops > 0) ++total.loops;
            total.first_row_nanoseconds =
                std::max(total.first_row_nanoseconds, counted.first_row_nanoseconds);
            if (total.notes.empty()) total.notes = counted.notes;
        }
        Worker::Counted& of = nodes[worker->remote ? worker->remote->node() : 0];
        of.parts += worker->counted.parts;
        of.rows += worker->counted.rows;
        of.bytes += worker->counted.bytes;
        of.given_up += worker->counted.given_up;
        of.nanoseconds += worker->counted.nanoseconds;
    }
    std::vector<std::string> lines;
    if (divided_.division.workers > 0 && !is_pushed_down_)
        lines.push_back(fmt::format("Workers Launched: {}", divided_.division.workers));
    if (divided_.division.nodes == 0 && !is_pushed_down_) return lines;
    lines.push_back(fmt::format("Nodes Launched: {}", nodes.size()));
    for (const auto& [node, of] : nodes) {
        const std::string time = fmt::format("{:.3f}", static_cast<double>(of.nanoseconds) / 1e6);
        lines.push_back(
            node == 0 ? fmt::format("This Node: parts={} rows={} time={}", of.parts, of.rows, time)
                      : fmt::format("Node {}: parts={} rows={} bytes={} time={} retries={}", node,
                                    of.parts, of.rows, of.bytes, time, of.given_up));
    }
    return lines;
}

}  // namespace aerolith
