#include "planner/logical/make.h"
#include "planner/rules/condition_order.h"
#include "planner/rules/join_graph.h"
#include "planner/rules/rule.h"

/// Reorders left, semi and anti joins among themselves and with inner joins. Each keeps its right side, and needs on
/// its left the relations that its condition reads. These are the reorderings by associativity and left-asscom that
/// hold for any condition (Moerkotte, Fender and Eich, "On the correct and complete enumeration of the core search
/// space", 2013). The right side is never split, because in
///   a LEFT JOIN (b JOIN c ON p) ON q
/// a row of a survives even if p fails. The written order is kept unless another is far cheaper.
namespace aerolith {
namespace {

constexpr std::size_t kMaxRelations = 12;
/// Another order must save this factor and this number of intermediate rows.
constexpr double kMinGain = 4, kMinSavedRows = 1000;

class JoinMover {
  public:
    explicit JoinMover(LogicalPtr& root) { collect(root); }

    /// Returns the leaves of the join tree.
    const std::vector<LogicalPtr*>& relations() const { return relations_; }

    bool is_promising() const {
        const auto filters = std::ranges::count_if(
            directed_, [](const Directed& each) { return each.join->join != JoinKind::kLeft; });
        if (relations_.size() < 3 || relations_.size() > kMaxRelations || directed_.empty() ||
            (filters == 0 && inner_.empty()))
            return false;
        // A semi join can be a policy, whose hidden rows no other condition may reveal.
        const auto may_move = [&](const ExprPtr& condition) {
            return filters > 0 ? is_harmless(*condition) : !is_volatile(*condition);
        };
        return std::ranges::all_of(inner_,
                                   [&](const Inner& each) { return may_move(*each.condition); }) &&
               std::ranges::all_of(directed_, [&](const Directed& each) {
                   return std::ranges::all_of(each.join->conditions, may_move);
               });
    }

    /// Returns the joins in a better order and consumes the old tree, or returns null and leaves it unchanged.
    LogicalPtr improved(const Estimator& estimator) {
        estimate(estimator);
        if (estimator.hints()) add_hinted_sets(*estimator.hints());
        const Partial written = search(true), best = search(false);
        if (!best.is_valid || (written.is_valid ? best.cost * kMinGain > written.cost ||
                                                      written.cost - best.cost < kMinSavedRows
                                                : hinted_.empty()))
            return nullptr;
        LogicalPtr joined = build(table_.size() - 1);
        return with_covered_conditions(std::move(joined), ~JoinSet{0});
    }

  private:
    struct Inner {
        ExprPtr* condition;
        JoinSet needs = 0;
        double selectivity = 1;
    };
    /// A left, semi or anti join.
    struct Directed {
        LogicalJoin* join;
        JoinSet written_left, right;
        JoinSet needs = 0;  // on its left
    };
    struct Partial {
        bool is_valid = false;
        double rows = 0, cost = 0;  // the cost is the sum of the rows of the joins below
        JoinSet left = 0, right = 0;
    };

    JoinSet add_relation(LogicalPtr& op) {
        relations_.push_back(&op);
        return relations_.size() > kMaxRelations ? 0 : JoinSet{1} << (relations_.size() - 1);
    }

    JoinSet collect(LogicalPtr& op) {
        auto* join = op->kind == LogicalKind::kJoin ? static_cast<LogicalJoin*>(op.get()) : nullptr;
        if (!join || join->lateral || keeps_unmatched_right(join->join)) return add_relation(op);
        const JoinSet left = collect(join->children[0]);
        if (join->join == JoinKind::kInner) {
            for (ExprPtr& condition : join->conditions) inner_.push_back({&condition});
            return left | collect(join->children[1]);
        }
        const JoinSet right = add_relation(join->children[1]);
        directed_.push_back({join, left, right});
        return left | right;
    }

    void estimate(const Estimator& estimator) {
        std::map<ColumnId, JoinSet> owners;
        for (std::size_t i = 0; i < relations_.size(); ++i) {
            for (const ColumnId id : output_columns(**relations_[i])) owners[id] = JoinSet{1} << i;
            factors_.push_back(std::max(1.0, estimator.rows(**relations_[i])));
        }
        const auto read_by = [&](const Expr& condition) {
            JoinSet set = 0;
            for (const ColumnId id : columns_read_by(condition))
                set |= owners.contains(id) ? owners[id] : 0;
            return set;
        };
        std::vector<const Expr*> conditions;
        for (Inner& each : inner_) {
            edges_.push_back(each.needs = read_by(**each.condition));
            conditions.push_back(each.condition->get());
        }
        const std::vector<double> shares = estimator.selectivities(conditions);
        for (std::size_t i = 0; i < shares.size(); ++i) inner_[i].selectivity = shares[i];
        for (Directed& each : directed_) {
            for (const ExprPtr& condition : each.join->conditions)
                each.needs |= read_by(*condition);
            each.needs &= ~each.right;
            if (each.needs == 0) each.needs = each.written_left;
            edges_.push_back(each.needs | each.right);
            factors_[static_cast<std::size_t>(std::countr_zero(each.right))] =
                estimator.rows(*each.join) / std::max(1.0, estimator.rows(each.join->child(0)));
        }
        std::erase_if(edges_, [](JoinSet edge) { return std::popcount(edge) < 2; });
    }

    void add_hinted_sets(const PlanHints& hints) {
        std::vector<RelationNames> names;
        for (const LogicalPtr* relation : relations_) names.push_back(relation_names(**relation));
        const std::function<void(const JoinTree&)> add = [&](const JoinTree& tree) {
            if (const JoinSet set = join_set_of(tree.relations, names); std::popcount(set) > 1)
                hinted_.push_back(set);
            std::ranges::for_each(tree.sides, add);
        };
        for (const Hint& hint : hints.all) add(hint.order);
    }

    /// Returns whether joining `set` rules out a join of a Leading hint.
    bool crosses_hint(JoinSet set) const {
        return std::ranges::any_of(hinted_, [&](JoinSet hinted) {
            return (set & hinted) && (set & ~hinted) && (hinted & ~set);
        });
    }

    double rows_of(JoinSet set) const {
        double rows = 1;
        for (std::size_t i = 0; i < factors_.size(); ++i) rows *= set >> i & 1 ? factors_[i] : 1;
        for (const Inner& each : inner_) rows *= (each.needs & ~set) == 0 ? each.selectivity : 1;
        return std::max(1.0, rows);
    }

    const Directed* directed_to(JoinSet right) const {
        const auto found = std::ranges::find(directed_, right, &Directed::right);
        return found == directed_.end() ? nullptr : &*found;
    }

    Partial search(bool as_written) {
        table_.assign(JoinSet{1} << relations_.size(), {});
        for (std::size_t i = 0; i < relations_.size(); ++i) table_[JoinSet{1} << i].is_valid = true;
        const auto consider = [&](JoinSet left, JoinSet right) {
            const Partial &a = table_[left], &b = table_[right];
            const Directed* directed = directed_to(right);
            if (!a.is_valid || !b.is_valid || directed_to(left) || crosses_hint(left | right) ||
                (directed &&
                 (as_written ? left != directed->written_left : (directed->needs & ~left) != 0)))
                return;
            const double cost = a.cost + a.rows + b.cost + b.rows;
            if (Partial& best = table_[left | right]; !best.is_valid || cost < best.cost)
                best = {true, best.is_valid ? best.rows : rows_of(left | right), cost, left, right};
        };
        each_join_pair(relations_.size(), edges_, [&](JoinSet one, JoinSet other) {
            consider(one, other);
            consider(other, one);
        });
        return table_.back();
    }

    /// Adds the remaining conditions of inner joins that read only `set`.
    LogicalPtr with_covered_conditions(LogicalPtr op, JoinSet set) {
        std::vector<ExprPtr> covered;
        for (Inner& each : inner_)
            if (*each.condition && (each.needs & ~set) == 0)
                covered.push_back(std::move(*each.condition));
        if (covered.empty()) return op;
        if (op->kind == LogicalKind::kJoin && op->as<LogicalJoin>().join == JoinKind::kInner) {
            std::ranges::move(covered, std::back_inserter(op->as<LogicalJoin>().conditions));
            return op;
        }
        return filter_above(std::move(op), std::move(covered));
    }

    LogicalPtr build(JoinSet set) {
        if (std::has_single_bit(set))
            return std::move(*relations_[static_cast<std::size_t>(std::countr_zero(set))]);
        auto join = std::make_unique<LogicalJoin>();
        join->children.push_back(build(table_[set].left));
        join->children.push_back(build(table_[set].right));
        if (const Directed* directed = directed_to(table_[set].right)) {
            join->join = directed->join->join;
            join->conditions = std::move(directed->join->conditions);
        }
        return with_covered_conditions(std::move(join), set);
    }

    std::vector<LogicalPtr*> relations_;
    std::vector<Inner> inner_;
    std::vector<Directed> directed_;
    std::vector<double> factors_;  // by relation: its rows, or the factor of its directed join
    std::vector<JoinSet> edges_;
    std::vector<JoinSet> hinted_;  // the joins of Leading hints
    std::vector<Partial> table_;   // by set
};

void move_joins(LogicalPtr& op, const LogicalOp& root, RuleContext& context,
                std::optional<Estimator>& estimator) {
    JoinMover mover(op);
    if (mover.relations().size() == 1) {
        for (LogicalPtr& child : op->children) move_joins(child, root, context, estimator);
        return;
    }
    for (LogicalPtr* relation : mover.relations()) move_joins(*relation, root, context, estimator);
    if (!mover.is_promising()) return;
    if (!estimator) estimator = context.estimator_for(root);
    if (LogicalPtr better = mover.improved(*estimator)) op = std::move(better);
}

}  // namespace

void move_outer_joins(LogicalPtr& root, RuleContext& context) {
    std::optional<Estimator> estimator;
    move_joins(root, *root, context, estimator);
}

}  // namespace aerolith
