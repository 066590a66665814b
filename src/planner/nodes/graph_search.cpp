#include "planner/nodes/graph_search.h"

#include "planner/nodes/explainer.h"

namespace aerolith {

void PhysicalGraphSearch::derive() {
    pass_through_columns(child());
    const double lookups = std::max(1.0, rows / GraphSearchRules::kPlannedLookups);
    startup_cost = child().cost;
    cost = startup_cost + std::min(child(GraphSearchRules::kAllSteps).cost,
                                   lookups * child(GraphSearchRules::kStepsFrom).cost);
}

SlotNames PhysicalGraphSearch::describe(Explainer& explainer, ExplainedNode& out) const {
    constexpr std::string_view kPaths[] = {"WALK", "TRAIL", "SIMPLE", "ACYCLIC", "ANY SHORTEST"};
    SlotNames all = names_for(child(), explainer.add(child(), out));
    for (const PhysicalPtr& each : std::span(children).subspan(1)) explainer.add(*each, out);
    const bool is_bounded = rules.max_steps != GraphSearchRules::kUnbounded;
    name_node(out, "Graph Search");
    add_list(out, "Paths",
             {fmt::format("{} {{{},{}}}", kPaths[static_cast<int>(rules.paths)], rules.min_steps,
                          is_bounded ? std::to_string(rules.max_steps) : "")});
    all.insert(all.end(), names.begin(), names.end());
    return all;
}

}  // namespace aerolith
