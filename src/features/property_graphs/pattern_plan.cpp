#include "features/property_graphs/graph_pattern.h"

#include <list>

#include "planner/logical/make.h"

namespace aerolith {
namespace {

/// Plans the variables and hops of one group. It starts with a relation for each vertex, and joins them hop by hop. Each
/// condition is applied as soon as a relation has its columns, so that a search begins at as few vertices as possible.
class PatternPlanner {
  public:
    /// Takes the conditions of `group` out of `conditions`.
    PatternPlanner(BindContext& context, const GraphSchema& graph, const GraphPattern& pattern,
                   std::size_t group, std::vector<PatternCondition>& conditions)
        : context_(context), graph_(graph), pattern_(pattern), group_(group), given_(conditions) {}

    Result<LogicalPtr> plan() {
        take_conditions();
        for (std::size_t vertex = 0; vertex < pattern_.variables.size(); ++vertex) {
            const PatternVariable& variable = pattern_.variables[vertex];
            if (variable.group != group_ || variable.is_edge) continue;
            ElementRows rows =
                TRY(vertex_rows(context_, graph_, variable.tables, variable.properties));
            identities_[vertex] = std::move(rows.identity);
            apply_conditions(parts_.emplace_back(Part{std::move(rows.plan), {vertex}}));
        }
        std::vector<const PatternHop*> repetitions;
        for (const PatternHop& hop : pattern_.groups[group_].hops) {
            if (hop.kind == PatternHop::Kind::kRepetition)
                repetitions.push_back(&hop);
            else
                TRY(add_join(hop));
        }
        while (!repetitions.empty()) {
            const auto next = std::ranges::max_element(repetitions, {}, [&](const PatternHop* hop) {
                return std::max(part_of(hop->left).selectivity, part_of(hop->right).selectivity);
            });
            TRY(add_search(**next));
            repetitions.erase(next);
        }
        while (parts_.size() > 1) merge(parts_.front(), parts_.back());
        LogicalPtr plan = std::move(parts_.front().plan);
        for (Pending& condition : pending_)
            plan = filter_by(std::move(plan), std::move(condition.expr));
        if (!selects()) return plan;
        plan = TRY(select_shortest(std::move(plan), pattern_.paths[0]));
        for (ExprPtr& condition : after_selection_)
            plan = filter_by(std::move(plan), std::move(condition));
        return plan;
    }

  private:
    /// How much the conditions of the query restrict a relation.
    enum class Selectivity : std::uint8_t { kNone, kSome, kEquality };
    struct Part {
        LogicalPtr plan;
        std::set<std::size_t> vertices = {};
        Selectivity selectivity = Selectivity::kNone;
    };
    struct Pending {
        ExprPtr expr;
        std::set<ColumnId> needs;
        Selectivity selectivity = Selectivity::kNone;
        bool waits = false;  // for the whole match, because it is volatile
    };

    bool selects() const { return group_ == 0 && pattern_.paths[0].needs_selection; }

    void take_conditions() {
        std::set<ColumnId> own, at_ends;
        const PatternChain& chain = pattern_.paths[0].chain;
        for (std::size_t at = 0; at < pattern_.variables.size(); ++at) {
            for (const OutputColumn& property : pattern_.variables[at].properties) {
                own.insert(property.id);
                if (at == chain.first || at == chain.last) at_ends.insert(property.id);
            }
        }
        for (const PatternGroup& group : pattern_.groups) {
            own.insert(group.repetitions.id);
            for (const auto& [property, list] : group.lists) own.insert(list.id);
        }
        for (PatternCondition& condition : given_) {
            if (condition.group != group_) continue;
            std::set<ColumnId> needs = columns_read_by(*condition.expr);
            std::erase_if(needs, [&](ColumnId id) { return !own.contains(id); });
            const bool waits = !is_repeatable(*condition.expr);
            // A condition on the ends of the paths keeps or drops all paths among which one is chosen.
            if (selects() && condition.follows_selection &&
                (waits || !std::ranges::includes(at_ends, needs))) {
                after_selection_.push_back(std::move(condition.expr));
                continue;
            }
            const Expr& expr = *condition.expr;
            const bool is_lookup = is_equality_call(expr) || expr.kind == ExprKind::kAnyAll;
            const Selectivity selectivity = needs.empty() ? Selectivity::kNone
                                            : is_lookup   ? Selectivity::kEquality
                                                          : Selectivity::kSome;
            pending_.push_back({std::move(condition.expr), std::move(needs), selectivity, waits});
        }
    }

    Status require_same(const ElementIdentity& one, const ElementIdentity& other) {
        for (ExprPtr& condition : TRY(same_element(context_, graph_, one, other))) {
            std::set<ColumnId> needs = columns_read_by(*condition);
            pending_.push_back({std::move(condition), std::move(needs)});
        }
        return {};
    }

    void apply_conditions(Part& part) {
        const std::set<ColumnId> columns = output_column_set(*part.plan);
        std::vector<ExprPtr> ready;
        for (Pending& condition : pending_) {
            if (condition.waits || !std::ranges::includes(columns, condition.needs)) continue;
            part.selectivity = std::max(part.selectivity, condition.selectivity);
            ready.push_back(std::move(condition.expr));
        }
        std::erase_if(pending_, [](const Pending& condition) { return !condition.expr; });
        if (!ready.empty()) part.plan = filter_above(std::move(part.plan), std::move(ready));
    }

    Part& part_of(std::size_t vertex) {
        return *std::ranges::find_if(
            parts_, [&](const Part& part) { return part.vertices.contains(vertex); });
    }

    /// Joins two entries of `parts_`, which may be the same, and removes `other`.
    void merge(Part& part, Part& other) {
        if (&part != &other) {
            part.plan =
                make_join(JoinKind::kInner, std::move(part.plan), std::move(other.plan), {});
            part.vertices.merge(other.vertices);
            part.selectivity = std::max(part.selectivity, other.selectivity);
            parts_.remove_if([](const Part& each) { return !each.plan; });
        }
        apply_conditions(part);
    }

    Status add_join(const PatternHop& hop) {
        ElementIdentity reached = identities_.at(hop.left);
        if (hop.kind == PatternHop::Kind::kEdge) {
            const PatternVariable& edge = pattern_.variables[hop.inner];
            const bool is_repeated = identities_.contains(hop.inner);
            const std::span properties = edge.properties;
            ElementRows rows = TRY(edge_rows(context_, graph_, hop.uses,
                                             properties.first(is_repeated ? 0 : properties.size()),
                                             edge.needs_identity));
            Part& edges = parts_.emplace_back(Part{std::move(rows.plan)});
            apply_conditions(edges);
            if (!identities_.emplace(hop.inner, rows.identity).second)
                TRY(require_same(identities_.at(hop.inner), rows.identity));
            TRY(require_same(reached, rows.left));
            merge(part_of(hop.left), edges);
            reached = std::move(rows.right);
        }
        TRY(require_same(reached, identities_.at(hop.right)));
        merge(part_of(hop.left), part_of(hop.right));
        return {};
    }

    /// Adds the next child of `search`. It computes `values` from `plan`, after the `items` that it passes on.
    void add_input(LogicalGraphSearch& search, LogicalPtr plan, std::vector<ExprPtr> values,
                   std::vector<ProjectItem> items = {}) {
        std::vector<ColumnId>& inputs = search.inputs.emplace_back();
        for (ExprPtr& value : values) {
            const OutputColumn column = context_.new_output("", value->type);
            inputs.push_back(column.id);
            items.push_back({column, std::move(value)});
        }
        search.children.push_back(project_above(std::move(plan), std::move(items)));
    }

    /// Returns the rows of `steps` whose vertex `end` is in the working table of the search.
    Result<LogicalPtr> steps_at_frontier(const GraphSearchRules& rules, LogicalPtr steps,
                                         const ElementIdentity& end, const ElementTables& tables) {
        const ElementIdentity vertex = ElementIdentity::create(context_, graph_, tables);
        auto frontier = std::make_unique<LogicalCteScan>();
        frontier->cte = rules.cte;
        frontier->alias = "frontier";
        frontier->columns = vertex.columns();
        frontier->estimated_rows = GraphSearchRules::kPlannedLookups;
        std::vector<ExprPtr> conditions = TRY(same_element(context_, graph_, vertex, end));
        return filter_above(make_join(JoinKind::kInner, std::move(frontier), std::move(steps), {}),
                            std::move(conditions));
    }

    /// Searches from the side of the hop that is more restricted.
    Status add_search(const PatternHop& hop) {
        const PatternGroup& group = pattern_.groups[hop.inner];
        PatternPlanner body(context_, graph_, pattern_, hop.inner, given_);
        const LogicalPtr steps = TRY(body.plan());
        auto search = std::make_unique<LogicalGraphSearch>();
        GraphSearchRules& rules = search->rules = group.rules;
        rules.cte = context_.ctes.new_id();
        rules.is_reversed = part_of(hop.right).selectivity > part_of(hop.left).selectivity;
        const auto oriented = [&](std::size_t left, std::size_t right) {
            return rules.is_reversed ? std::pair(right, left) : std::pair(left, right);
        };
        const auto [near, far] = oriented(hop.left, hop.right);
        const auto [first, last] = oriented(group.chain.first, group.chain.last);
        const ElementIdentity &start = identities_.at(near), &goal = identities_.at(far),
                              &from = body.identities_.at(first), &to = body.identities_.at(last);
        ElementTables tables;
        for (const ElementIdentity* each : {&start, &goal, &from, &to})
            tables.insert(each->tables.begin(), each->tables.end());
        const ElementIdentity end = ElementIdentity::create(context_, graph_, tables);

        search->columns = end.columns();
        rules.key_width = search->columns.size();
        search->columns.push_back(group.repetitions);
        std::vector<ExprPtr> step = from.values_for(end);
        std::ranges::move(to.values_for(end), std::back_inserter(step));
        for (const auto& [property, list] : group.lists) {
            step.push_back(make_column(property));
            search->columns.push_back(list);
        }
        rules.value_count = group.lists.size();

        Part &sources = part_of(near), &targets = part_of(far);
        std::vector<ProjectItem> passed = pass_through(typed_output_columns(*sources.plan));
        add_input(*search, std::move(sources.plan), start.values_for(end), std::move(passed));
        // Copies keep their column ids. That is harmless, because the search returns none of them.
        add_input(*search, steps->clone(), clone_all(step));
        for (const ElementIdentity* vertex : {&from, &to})
            add_input(*search, TRY(steps_at_frontier(rules, steps->clone(), *vertex, tables)),
                      clone_all(step));
        if (&targets != &sources && targets.selectivity != Selectivity::kNone &&
            is_repeatable(*targets.plan) &&
            !contains_operator(*targets.plan, {LogicalKind::kGraphSearch}))
            add_input(*search, targets.plan->clone(), goal.values_for(end));
        sources.plan = std::move(search);
        TRY(require_same(end, goal));
        merge(sources, targets);
        return {};
    }

    /// Each search has found its shortest paths. Keeps the shortest of their combinations for each pair of ends.
    Result<LogicalPtr> select_shortest(LogicalPtr plan, const PatternPath& path) {
        auto sorted = make_above<LogicalSort>(std::move(plan));
        std::vector<ExprPtr> ends;
        for (const std::size_t vertex : std::set{path.chain.first, path.chain.last})
            std::ranges::move(identities_.at(vertex).values_for(identities_.at(vertex)),
                              std::back_inserter(ends));
        for (const ExprPtr& key : ends) sorted->keys.push_back({key->clone()});
        if (!path.groups.empty()) sorted->keys.push_back({TRY(pattern_.length_of(context_, path))});
        auto first = make_above<LogicalDistinct>(std::move(sorted));
        first->keys = std::move(ends);
        first->first_of_sorted = true;
        return LogicalPtr(std::move(first));
    }

    BindContext& context_;
    const GraphSchema& graph_;
    const GraphPattern& pattern_;
    const std::size_t group_;
    std::vector<PatternCondition>& given_;
    std::vector<Pending> pending_;
    std::vector<ExprPtr> after_selection_;
    std::list<Part> parts_;
    std::map<std::size_t, ElementIdentity> identities_;  // by variable
};

}  // namespace

Result<LogicalPtr> plan_pattern(BindContext& context, const GraphSchema& graph,
                                const GraphPattern& pattern,
                                std::vector<PatternCondition> conditions) {
    const InsideTree inside(context, *graph.view->query);
    return PatternPlanner(context, graph, pattern, 0, conditions).plan();
}

}  // namespace aerolith
