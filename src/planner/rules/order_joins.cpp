#include <bit>

#include "planner/hints/plan_hints.h"
#include "planner/logical/make.h"
#include "planner/rules/join_graph.h"
#include "planner/rules/join_pairs.h"
#include "planner/rules/rule.h"

/// Orders inner joins to minimize intermediate results. Up to kExhaustive relations, it enumerates all bushy orders of
/// connected subgraphs (DPhyp, join_pairs.h); above that, it is greedy. The enumeration considers cross products only
/// up to kWithProducts relations; larger disconnected graphs are ordered greedily. Outer, semi and lateral joins stay
/// where move_outer_joins put them, and their sides are ordered separately.
namespace aerolith {
namespace {

constexpr std::size_t kExhaustive = 12, kWithProducts = 10;

bool is_reorderable(const LogicalOp& op) {
    const auto* join = op.try_as<LogicalJoin>();
    return join && join->join == JoinKind::kInner && !join->lateral;
}

void flatten(LogicalPtr op, JoinGraph& graph) {
    if (!is_reorderable(*op)) return graph.relations.push_back(std::move(op));
    for (ExprPtr& condition : op->as<LogicalJoin>().conditions)
        graph.conditions.push_back({std::move(condition), {}});
    for (LogicalPtr& side : op->children) flatten(std::move(side), graph);
}

struct Partial {
    double rows = 0;
    double cost = 0;
    JoinSet left = 0, right = 0;
    bool valid = false;
};

class JoinOrder {
  public:
    JoinOrder(JoinGraph& graph, const Estimator& estimator)
        : graph_(graph), selectivity_(graph.selectivities(estimator)) {
        for (std::size_t i = 0; i < graph.relations.size(); ++i)
            base_rows_.push_back(std::max(1.0, estimator.rows(*graph.relations[i])));
        for (const JoinGraph::Condition& condition : graph.conditions) {
            JoinSet needs = 0;
            for (std::size_t relation : condition.relations) needs |= JoinSet{1} << relation;
            condition_sets_.push_back(needs);
        }
        if (estimator.hints()) add_corrections(*estimator.hints());
    }

    /// Returns null if the relations are not connected and too many to consider cross products.
    LogicalPtr best() {
        const std::size_t count = base_rows_.size();
        table_.resize(JoinSet{1} << count);
        for (std::size_t i = 0; i < count; ++i)
            table_[JoinSet{1} << i] = {base_rows_[i], 0, 0, 0, true};
        each_join_pair(count, edges(), [this](JoinSet one, JoinSet other) {
            consider(one, other);
            consider(other, one);
        });
        return table_.back().valid ? build(table_.size() - 1) : nullptr;
    }

  private:
    /// The correction of a join also changes the joins that include it.
    void add_corrections(const PlanHints& hints) {
        std::vector<RelationNames> names;
        for (const LogicalPtr& relation : graph_.relations)
            names.push_back(relation_names(*relation));
        std::multimap<int, std::pair<JoinSet, Hint::Rows>> by_size;
        for (const Hint& hint : hints.all)
            if (const JoinSet set =
                    hint.kind == Hint::Kind::kRows ? join_set_of(hint.relations, names) : 0;
                std::popcount(set) > 1)
                by_size.insert({std::popcount(set), {set, hint.rows}});
        for (const auto& [size, correction] : by_size) {
            const double rows = rows_of(correction.first);
            corrections_.emplace_back(correction.first, correction.second.of(rows) / rows);
        }
    }
    double rows_of(JoinSet set) const {
        double rows = 1;
        for (std::size_t i = 0; i < base_rows_.size(); ++i) {
            if (set >> i & 1) rows *= base_rows_[i];
        }
        for (std::size_t i = 0; i < selectivity_.size(); ++i) {
            JoinSet needs = condition_sets_[i];
            if (std::popcount(needs) >= 2 && (needs & set) == needs) rows *= selectivity_[i];
        }
        rows = std::max(1.0, rows);
        for (const auto& [corrected, factor] : corrections_)
            rows *= (corrected & ~set) == 0 ? factor : 1;
        return std::max(1.0, rows);
    }
    /// If cross products are allowed, every pair of relations is an edge.
    std::vector<JoinSet> edges() const {
        if (base_rows_.size() > kWithProducts) return condition_sets_;
        std::vector<JoinSet> pairs;
        for (std::size_t i = 0; i < base_rows_.size(); ++i) {
            for (std::size_t j = 0; j < i; ++j) pairs.push_back(JoinSet{1} << i | JoinSet{1} << j);
        }
        return pairs;
    }
    void consider(JoinSet left, JoinSet right) {
        const Partial& a = table_[left];
        const Partial& b = table_[right];
        Partial& best = table_[left | right];
        const double rows = best.valid ? best.rows : rows_of(left | right);
        double cost = a.cost + b.cost + rows + a.rows +
                      1.5 * b.rows;  // the right side is built into a hash table
        if (best.valid && cost > best.cost) return;
        if (!are_joined(condition_sets_, left, right)) cost += a.rows * b.rows * 10;
        // On equal cost, prefer the order in which the relations were written.
        if (!best.valid || cost < best.cost || (cost == best.cost && right > best.right))
            best = {rows, cost, left, right, true};
    }
    LogicalPtr build(JoinSet set) {
        if (std::popcount(set) == 1)
            return std::move(graph_.relations[static_cast<std::size_t>(std::countr_zero(set))]);
        const Partial& partial = table_[set];
        auto join = std::make_unique<LogicalJoin>();
        join->children.push_back(build(partial.left));
        join->children.push_back(build(partial.right));
        for (std::size_t i = 0; i < graph_.conditions.size(); ++i) {
            JoinSet needs = condition_sets_[i];
            bool here = (needs & ~set) == 0 && (needs & ~partial.left) != 0 &&
                        (needs & ~partial.right) != 0;
            ExprPtr& condition = graph_.conditions[i].expr;
            if (here && condition) join->conditions.push_back(std::move(condition));
        }
        return join;
    }

    JoinGraph& graph_;
    std::vector<double> selectivity_, base_rows_;
    std::vector<JoinSet> condition_sets_;  // relations each condition reads
    std::vector<std::pair<JoinSet, double>> corrections_;
    std::vector<Partial> table_;  // by set
};

/// Replaces relations of the graph by the joins that `tree` prescribes, as far as the graph has them. Returns the position
/// of the relation that stands for the whole tree, if there is one.
std::optional<std::size_t> join_as_hinted(const JoinTree& tree, JoinGraph& graph,
                                          const Estimator& estimator) {
    for (std::size_t i = 0; i < graph.relations.size(); ++i)
        if (graph.relations[i] && relation_names(*graph.relations[i]) == tree.relations) return i;
    if (tree.sides.empty()) return std::nullopt;
    const auto outer = join_as_hinted(tree.sides[0], graph, estimator),
               inner = join_as_hinted(tree.sides[1], graph, estimator);
    if (!outer || !inner) return std::nullopt;
    LogicalPtr left = std::move(graph.relations[*outer]),
               right = std::move(graph.relations[*inner]);
    if (!tree.is_directed && estimator.rows(*left) < estimator.rows(*right)) std::swap(left, right);
    auto join = make_above<LogicalJoin>(std::move(left), std::move(right));
    const std::set<ColumnId> sides[] = {output_column_set(join->child(0)),
                                        output_column_set(join->child(1))};
    std::set<ColumnId> others;
    for (const LogicalPtr& relation : graph.relations)
        if (relation) others.merge(output_column_set(*relation));
    std::erase_if(graph.conditions, [&](JoinGraph::Condition& condition) {
        if (reads_any_of(*condition.expr, others) || !reads_any_of(*condition.expr, sides[0]) ||
            !reads_any_of(*condition.expr, sides[1]))
            return false;
        join->conditions.push_back(std::move(condition.expr));
        return true;
    });
    graph.relations[*outer] = std::move(join);
    return outer;
}

void reorder(LogicalPtr& op, const Estimator& estimator) {
    if (!is_reorderable(*op)) {
        for (LogicalPtr& child : op->children) reorder(child, estimator);
        return;
    }
    JoinGraph graph;
    flatten(std::move(op), graph);
    for (LogicalPtr& relation : graph.relations) reorder(relation, estimator);
    if (const PlanHints* hints = estimator.hints()) {
        for (auto hint = hints->all.rbegin(); hint != hints->all.rend(); ++hint)
            if (hint->kind == Hint::Kind::kLeading) join_as_hinted(hint->order, graph, estimator);
        std::erase(graph.relations, nullptr);
    }
    std::map<ColumnId, std::size_t> owner;
    for (std::size_t i = 0; i < graph.relations.size(); ++i) {
        for (ColumnId id : output_columns(*graph.relations[i])) owner[id] = i;
    }
    std::vector<ExprPtr> unattached;
    std::vector<JoinGraph::Condition> attached;
    for (JoinGraph::Condition& condition : graph.conditions) {
        std::set<std::size_t> relations;
        for (ColumnId id : columns_read_by(*condition.expr)) {
            if (auto found = owner.find(id); found != owner.end()) relations.insert(found->second);
        }
        if (relations.size() < 2) {
            unattached.push_back(std::move(condition.expr));
            continue;
        }
        condition.relations.assign(relations.begin(), relations.end());
        attached.push_back(std::move(condition));
    }
    graph.conditions = std::move(attached);
    if (graph.relations.size() == 1)
        op = std::move(graph.relations[0]);
    else if (graph.relations.size() <= kExhaustive)
        op = JoinOrder(graph, estimator).best();
    if (!op) op = join_greedily(graph, estimator);
    if (!unattached.empty()) op = filter_above(std::move(op), std::move(unattached));
}

}  // namespace

void order_joins(LogicalPtr& root, RuleContext& context) {
    reorder(root, context.estimator_for(*root));
}

}  // namespace aerolith
