#include "planner/nodes/explainer.h"

#include "types/type_info.h"

namespace aerolith {

void identify(ExplainedNode& out, std::string name, std::string_view value) {
    out.identity.emplace_back(std::move(name), JsonTree::string(value));
}

void name_node(ExplainedNode& out, std::string_view type, std::string_view title,
               bool is_parallel) {
    out.title = fmt::format("{}{}", is_parallel ? "Parallel " : "", title.empty() ? type : title);
    identify(out, "Node Type", type);
    out.identity.emplace_back("Parallel Aware", JsonTree::boolean(is_parallel));
}

void name_target(ExplainedNode& out, std::string kind, std::string_view name,
                 std::string_view alias) {
    out.title += fmt::format(" on {}", name);
    if (alias != name) out.title += fmt::format(" {}", alias);
    identify(out, std::move(kind), name);
    identify(out, "Alias", alias);
}

void name_aggregate(ExplainedNode& out, bool has_groups, std::string_view mode) {
    name_node(
        out, "Aggregate",
        fmt::format("{}{}{}Aggregate", mode, mode.empty() ? "" : " ", has_groups ? "Hash" : ""));
    identify(out, "Strategy", has_groups ? "Hashed" : "Plain");
    identify(out, "Partial Mode", mode.empty() ? "Simple" : mode);
}

void add_list(ExplainedNode& out, std::string label, const std::vector<std::string>& texts) {
    if (texts.empty()) return;
    JsonTree& list = out.details.emplace_back(std::move(label), JsonTree::array()).second;
    for (const std::string& text : texts) list.items.push_back(JsonTree::string(text));
}

void Explainer::add_sort_keys(ExplainedNode& out, const std::vector<SortKey>& keys,
                              const SlotNames& names) const {
    std::vector<std::string> texts;
    for (const SortKey& key : keys) {
        texts.push_back(print_(*key.expr, names) + (key.descending ? " DESC" : ""));
        if (key.nulls_first != key.descending)
            texts.back() += key.nulls_first ? " NULLS FIRST" : " NULLS LAST";
    }
    add_list(out, "Sort Key", texts);
}

void add_conditions(ExplainedNode& out, std::string label,
                    const std::vector<std::string>& conditions) {
    if (conditions.empty()) return;
    const std::string all = fmt::format("{}", fmt::join(conditions, " AND "));
    out.details.emplace_back(std::move(label),
                             JsonTree::string(conditions.size() > 1 ? "(" + all + ")" : all));
}

void add_division(ExplainedNode& out, const Parallelism& division) {
    if (division.workers > 0)
        out.details.emplace_back("Workers Planned",
                                 JsonTree::number(std::to_string(division.workers)));
    if (division.nodes > 0)
        out.details.emplace_back("Nodes Planned",
                                 JsonTree::number(std::to_string(division.nodes + 1)));
    if (division.is_pushed_down)
        out.details.emplace_back("Runs At", JsonTree::string("the nodes that store the rows"));
}

ExplainedNode estimated(const PhysicalNode& plan, double startup_cost) {
    return {.startup_cost = startup_cost,
            .cost = plan.cost,
            .rows = plan.rows,
            .width = row_bytes(plan.types)};
}

SlotNames names_for(const PhysicalNode& plan, SlotNames names) {
    names.resize(plan.columns.size());
    std::ranges::replace(names, "", "?column?");
    return names;
}

SlotNames Explainer::add(const PhysicalNode& plan, ExplainedNode& parent) {
    using Shown = PhysicalNode::Shown;
    ExplainedNode out = estimated(plan, plan.startup_cost);
    out.measured = measured(plan);
    std::vector<const PhysicalSubquery*> outer = std::exchange(subqueries_, {});
    SlotNames names = plan.describe(*this, out);
    for (const PhysicalSubquery* subquery : std::exchange(subqueries_, std::move(outer))) {
        if (!shown_subqueries_.insert(subquery).second) continue;
        add(*subquery->plan, out);
        out.children.back().subplan = fmt::format("SubPlan {}", subquery->number);
    }
    if (verbose_ && std::ranges::any_of(names, std::not_fn(&std::string::empty))) {
        add_list(out, "Output", names);
        std::rotate(out.details.begin(), out.details.end() - 1, out.details.end());
    }
    const PhysicalNode* noted = &plan;
    for (; noted->shown() == Shown::kAsChild; noted = &noted->child()) add_notes(*noted, out);
    if (noted->shown() == Shown::kAlone) add_notes(*noted, out);
    parent.children.push_back(std::move(out));
    return names;
}

std::vector<std::string> Explainer::printed(const std::vector<ExprPtr>& exprs,
                                            const SlotNames& names) {
    std::vector<std::string> texts;
    for (const ExprPtr& expr : exprs) {
        texts.push_back(print_(*expr, names));
        walk(*expr, [&](const Expr& part) {
            if (part.kind == ExprKind::kSubquery)
                subqueries_.push_back(part.get<std::shared_ptr<const PhysicalSubquery>>().get());
        });
    }
    return texts;
}

/// EXPLAIN shows an exchange as its child, so use the child's measurements.
std::optional<Measured> Explainer::measured(const PhysicalNode& plan) const {
    return measure_(plan.kind == PlanKind::kExchange ? plan.child() : plan);
}

void Explainer::add_notes(const PhysicalNode& plan, ExplainedNode& out) const {
    if (const std::optional<Measured> known = measure_(plan))
        out.notes.insert(out.notes.end(), known->notes.begin(), known->notes.end());
}

void Explainer::divide(const PhysicalNode& pipeline) {
    const PhysicalNode* source = pipeline.pipeline_source();
    if (!source) return;
    divided_.insert(source);
    for (const PhysicalPtr& side : source->children) divide(side->child());
}

ExplainedNode explain_plan(const PhysicalPlan& plan, bool verbose, const Measure& measure,
                           PrintExpr print) {
    ExplainedNode above;
    Explainer(verbose, measure, print).add(*plan.root, above);
    return std::move(above.children.front());
}

}  // namespace aerolith
