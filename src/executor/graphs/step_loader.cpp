#include "executor/graphs/step_loader.h"

#include "executor/spill/row_spool.h"

namespace aerolith {
namespace {

struct FrontierTable final : CteSource {
    FrontierTable(const std::vector<Type>& types, ExecContext& context)
        : rows(types, context.temp, context.settings.work_mem_bytes) {}
    Result<const RowSpool*> all() override { return &rows; }
    RowSpool rows;
};

std::size_t lookup_child(StepGraph::Way way) {
    return way == StepGraph::kForward ? GraphSearchRules::kStepsFrom : GraphSearchRules::kStepsTo;
}

}  // namespace

StepLoader::StepLoader(const PhysicalGraphSearch& node, ExecContext& context)
    : node_(node), context_(context), children_(node.children.size()) {
    for (std::size_t i = 1; i < children_.size(); ++i)
        children_[i] = make_operator_tree(node.child(i), context);
}

void StepLoader::restart(bool keeps_steps) {
    targets_.reset();
    if (keeps_steps) return;
    graph_.emplace(node_.rules, node_.child(GraphSearchRules::kAllSteps).types);
    has_all_steps_ = false;
    spent_ = 0;
}

Status StepLoader::load(const std::vector<std::uint32_t>& sources) {
    for (Side& side : sides_) side = Side();
    have_met_ = false;
    for (const std::uint32_t source : sources) reach(StepGraph::kForward, source);
    only_source_ = sides_[StepGraph::kForward].frontier.size() == 1 ? sources[0] : StepGraph::kNone;
    if (!has_all_steps_) TRY(search_levels());
    // The search in memory can stop when it has found them.
    return has_all_steps_ && has_unread_targets() ? read_targets() : Status();
}

// After f levels from the sources and b from the targets, the graph has all paths of up to f + b steps between them.
Status StepLoader::search_levels() {
    using enum StepGraph::Way;
    const double budget = node_.child(GraphSearchRules::kAllSteps).cost / 2;
    bool is_bidirectional = false;
    for (std::int64_t levels = 0; levels < node_.rules.max_steps; ++levels) {
        TRY(context_.eval.check_interrupts());
        if (sides_[kForward].frontier.empty()) break;
        if (has_unread_targets() &&
            spent_ + lookup_cost(kForward) >= node_.child(GraphSearchRules::kTargets).cost)
            TRY(read_targets());
        if (targets_ && !std::exchange(is_bidirectional, true))
            for (const std::uint32_t target : *targets_) reach(kBackward, target);
        if (is_bidirectional &&
            (sides_[kBackward].frontier.empty() || (have_met_ && ends_at_first_meeting())))
            break;
        const StepGraph::Way way =
            is_bidirectional && lookup_cost(kBackward) < lookup_cost(kForward) ? kBackward
                                                                               : kForward;
        if (spent_ + lookup_cost(way) > budget) {
            has_all_steps_ = true;
            return read_steps(GraphSearchRules::kAllSteps);
        }
        TRY(look_up(way));
        advance(way);
    }
    return {};
}

void StepLoader::reach(StepGraph::Way way, std::uint32_t vertex) {
    Side& side = sides_[way];
    work_.add();
    if (!side.reached.insert(vertex).second) return;
    have_met_ |= sides_[1 - way].reached.contains(vertex);
    side.frontier.push_back(vertex);
    if (!graph_->is_complete(vertex, way)) side.unread.push_back(vertex);
}

void StepLoader::advance(StepGraph::Way way) {
    for (const std::uint32_t vertex : std::exchange(sides_[way].frontier, {}))
        for (std::uint32_t step = graph_->first_step(vertex, way); step != StepGraph::kNone;
             step = graph_->next_step(step, way))
            reach(way, graph_->end_of(step, way));
}

// The path on which the two sides meet is of no use if it has too few steps.
bool StepLoader::ends_at_first_meeting() const {
    return node_.rules.paths == GraphSearchRules::Paths::kShortest &&
           only_source_ != StepGraph::kNone && targets_->size() == 1 &&
           node_.rules.min_steps <= (only_source_ == *targets_->begin() ? 0 : 1);
}

double StepLoader::lookup_cost(StepGraph::Way way) const {
    const auto vertices = static_cast<double>(sides_[way].unread.size());
    if (vertices == 0) return 0;
    return node_.child(lookup_child(way)).cost *
           std::max(1.0, vertices / GraphSearchRules::kPlannedLookups);
}

Status StepLoader::look_up(StepGraph::Way way) {
    spent_ += lookup_cost(way);
    const std::vector<std::uint32_t> unread = std::exchange(sides_[way].unread, {});
    if (unread.empty()) return {};
    ++lookups_;
    FrontierTable table(graph_->key_types(), context_);
    for (std::size_t at = 0; at < unread.size(); at += kVectorSize)
        TRY(table.rows.add(graph_->keys_of(
            std::span(unread).subspan(at, std::min(kVectorSize, unread.size() - at)))));
    TRY(table.rows.finish());
    context_.statement.ctes[node_.rules.cte] = &table;
    Status status = read_steps(lookup_child(way));
    context_.statement.ctes.erase(node_.rules.cte);
    for (const std::uint32_t vertex : unread) graph_->set_complete(vertex, way);
    return status;
}

Status StepLoader::read_steps(std::size_t child) {
    CallbackSink steps([&](const Chunk& rows) { return graph_->add_steps(rows); });
    return children_[child]->run(steps);
}

bool StepLoader::has_unread_targets() const {
    return !targets_ && children_.size() > GraphSearchRules::kTargets;
}

Status StepLoader::read_targets() {
    targets_.emplace();
    CallbackSink targets([&](const Chunk& keys) {
        for (const std::uint32_t vertex : graph_->number_vertices(keys)) targets_->insert(vertex);
        return Status();
    });
    return children_[GraphSearchRules::kTargets]->run(targets);
}

std::vector<std::string> StepLoader::notes() const {
    return {fmt::format("Lookups: {}  Whole Graph: {}  Steps Read: {}", lookups_,
                        has_all_steps_ ? "yes" : "no", graph_->step_count())};
}

}  // namespace aerolith
