#pragma once

#include <optional>

#include "executor/graphs/step_graph.h"
#include "executor/operator.h"
#include "planner/nodes/graph_search.h"

namespace aerolith {

/// Reads the steps that the paths from a batch of sources can use. It searches breadth-first, with one run of a lookup
/// plan for each level, from the sources and from the targets, whichever is cheaper (bidirectional search, Pohl 1971).
/// Once the lookups would cost half as much as the whole graph, it reads that instead.
class StepLoader {
  public:
    StepLoader(const PhysicalGraphSearch& node, ExecContext& context);

    /// Starts a run of the operator. Keeps the steps of the previous run if `keeps_steps` is true.
    void restart(bool keeps_steps);
    /// Afterwards, graph() has every path that the rules select between `sources` and the vertices for which
    /// is_target() holds. Paths to other vertices may be missing.
    Status load(const std::vector<std::uint32_t>& sources);

    StepGraph& graph() { return *graph_; }
    bool is_target(std::uint32_t vertex) const { return !targets_ || targets_->contains(vertex); }
    /// Returns SIZE_MAX if any vertex is a target.
    std::size_t target_count() const { return targets_ ? targets_->size() : SIZE_MAX; }
    /// Returns the lines for EXPLAIN ANALYZE.
    std::vector<std::string> notes() const;

  private:
    /// The state of the search in one direction.
    struct Side {
        VertexSet reached;
        std::vector<std::uint32_t> frontier;
        std::vector<std::uint32_t> unread;  // the vertices of `frontier` that are not complete
    };

    Status search_levels();
    /// Adds a vertex to the frontier, unless the side has reached it before.
    void reach(StepGraph::Way way, std::uint32_t vertex);
    void advance(StepGraph::Way way);
    bool ends_at_first_meeting() const;
    double lookup_cost(StepGraph::Way way) const;
    Status look_up(StepGraph::Way way);
    Status read_steps(std::size_t child);
    bool has_unread_targets() const;
    Status read_targets();

    const PhysicalGraphSearch& node_;
    ExecContext& context_;
    std::vector<OperatorPtr> children_;  // null for the sources
    std::optional<StepGraph> graph_;
    bool has_all_steps_ = false;
    double spent_ = 0;  // the estimated cost of the lookups so far
    std::uint64_t lookups_ = 0;

    std::optional<VertexSet> targets_;
    Side sides_[2];
    std::uint32_t only_source_ = StepGraph::kNone;
    bool have_met_ = false;
    WorkCounter work_;
};

}  // namespace aerolith
