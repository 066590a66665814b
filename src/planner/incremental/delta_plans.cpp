#include "planner/incremental/delta_plans.h"

#include "functions/registry.h"
#include "planner/logical/make.h"

namespace aerolith {
namespace {

/// Gives new ids to the columns that a plan of an incremental view defines, so that it can occur twice in a statement.
class ColumnRenumberer {
  public:
    explicit ColumnRenumberer(ColumnId& next_column) : next_column_(next_column) {}

    LogicalPtr copy(const LogicalOp& op) {
        LogicalPtr plan = op.clone();
        renumber(*plan);
        return plan;
    }
    /// Returns an expression that reads the columns of the copies.
    ExprPtr copy(const Expr& expr) {
        ExprPtr copied = expr.clone();
        renumber(copied);
        return copied;
    }

  private:
    void define(ColumnId& id) {
        const auto [entry, is_new] = ids_.try_emplace(id, next_column_);
        next_column_ += is_new;
        id = entry->second;
    }
    void define_all(auto& columns) {
        for (auto& column : columns) define(column.id);
    }

    void renumber(ExprPtr& expr) {
        rewrite(expr, [this](ExprPtr& node) {
            if (node->kind == ExprKind::kColumn && ids_.contains(node->column()))
                define(node->get<ColumnId>());
            if (auto* subquery = std::get_if<SubqueryCall>(&node->payload)) {
                subquery->plan = copy(*subquery->plan);
                for (ColumnId& id : subquery->columns) define(id);
            }
        });
    }

    void renumber(LogicalOp& op) {
        using enum LogicalKind;
        for (LogicalPtr& child : op.children) renumber(*child);
        if (op.kind == kScan)
            define_all(op.as<LogicalScan>().columns),
                op.as<LogicalScan>().partition_condition = nullptr;
        if (op.kind == kCteScan) define_all(op.as<LogicalCteScan>().columns);
        if (op.kind == kValues) define_all(op.as<LogicalValues>().columns);
        if (op.kind == kProject)
            for (ProjectItem& item : op.as<LogicalProject>().items) define(item.column.id);
        if (op.kind == kAggregate)
            for (AggregateItem& item : op.as<LogicalAggregate>().aggregates) define(item.column.id);
        if (op.kind == kSetFunction || op.kind == kProjectSet) {
            auto& functions = op.as<LogicalSetFunction>();
            for (SetFunctionItem& item : functions.items) define_all(item.columns);
            if (functions.ordinality) define(functions.ordinality->id);
        }
        if (op.kind == kSetOperation) {
            define_all(op.as<LogicalSetOperation>().columns);
            for (std::vector<ColumnId>& input : op.as<LogicalSetOperation>().inputs)
                for (ColumnId& id : input) define(id);
        }
        if (op.kind == kScan) return renumber_indexes(op.as<LogicalScan>());
        for_each_expr(op, [this](ExprPtr& expr) { renumber(expr); });
    }

    void renumber_indexes(LogicalScan& scan) {
        for (IndexExpressions& index : scan.index_expressions)
            for (auto* exprs : {&index.columns, &index.predicate})
                for (ExprPtr& expr : *exprs)
                    if (expr) renumber(expr);
    }

    ColumnId& next_column_;
    std::map<ColumnId, ColumnId> ids_;
};

class DeltaBuilder {
  public:
    /// One summand of an operator's change. It has the operator's column ids.
    struct Term {
        LogicalPtr plan;
        ExprPtr is_negative;
    };
    using Terms = std::vector<Term>;

    static constexpr std::size_t kMaxTerms = 255;

    DeltaBuilder(const IncrementalQuery& query, const std::map<Oid, std::uint64_t>& changed_rows,
                 const std::set<Oid>& added)
        : query_(query),
          changed_rows_(changed_rows),
          added_(added),
          next_column_(query.next_column) {}

    bool has_given_up() const { return has_given_up_; }

    Terms of(const LogicalOp& op) {
        if (op.kind == LogicalKind::kScan) return of_scan(op.as<LogicalScan>());
        if (op.kind == LogicalKind::kJoin) return of_join(op.as<LogicalJoin>());
        if (op.kind == LogicalKind::kSetOperation) return of_append(op.as<LogicalSetOperation>());
        if (op.children.empty()) return {};
        Terms terms = of(op.child());
        for (Term& term : terms) {
            if (op.kind == LogicalKind::kProject) {
                term = project(std::move(term), op.as<LogicalProject>().items);
                continue;
            }
            LogicalPtr above = op.clone();
            above->children[0] = std::move(term.plan);
            term.plan = std::move(above);
        }
        return terms;
    }

  private:
    OutputColumn new_column(Type type = {type_oid::kBool}) { return {next_column_++, "", type}; }

    static std::vector<ExprPtr> conditions_of(const LogicalOp& op) {
        std::vector<ExprPtr> conditions;
        for_each_expr(op, [&](const Expr& expr) { conditions.push_back(expr.clone()); });
        return conditions;
    }

    Term project(Term input, const std::vector<ProjectItem>& items) {
        auto plan = make_above<LogicalProject>(std::move(input.plan));
        plan->items = clone_all(items);
        const OutputColumn sign = new_column();
        plan->items.push_back({sign, std::move(input.is_negative)});
        return {std::move(plan), make_column(sign)};
    }

    Terms of_scan(const LogicalScan& scan) {
        Terms terms;
        if (added_.contains(scan.table->oid)) {
            terms.push_back({scan.clone(), make_constant(Value::boolean(false))});
            return terms;
        }
        const auto changed = changed_rows_.find(scan.table->oid);
        if (changed == changed_rows_.end()) return {};
        auto rows = std::make_unique<LogicalCteScan>();
        rows->cte = changed->first;
        rows->estimated_rows = static_cast<double>(changed->second);
        std::map<std::int16_t, OutputColumn> present;
        for (const std::int16_t number : query_.sources.at(changed->first).columns)
            present[number] =
                rows->columns.emplace_back(new_column(scan.table->column(number).type));
        const OutputColumn sign = rows->columns.emplace_back(new_column());
        std::vector<ProjectItem> items;
        for (const ScanColumn& column : scan.columns)
            items.push_back({{column.id, column.name, column.type},
                             present.contains(column.number)
                                 ? make_column(present[column.number])
                                 : make_constant(Value::null(column.type))});
        terms.push_back(project({std::move(rows), make_column(sign)}, items));
        return terms;
    }

    /// One side of a join.
    struct Side {
        const LogicalOp& now;
        Terms changes;

        /// Returns the summands of the rows before the changes.
        Terms before() const {
            Terms terms;
            terms.push_back({now.clone(), make_constant(Value::boolean(false))});
            for (const Term& change : changes)
                terms.push_back({change.plan->clone(),
                                 make_predicate(ExprKind::kNot, change.is_negative->clone())});
            return terms;
        }
    };

    Terms of_join(const LogicalJoin& join) {
        const std::size_t first = join.join == JoinKind::kRight;
        const Side left{join.child(first), of(join.child(first))},
            right{join.child(1 - first), of(join.child(1 - first))};
        Terms terms;
        has_given_up_ |= (left.changes.size() + 1) * (right.changes.size() + 1) > kMaxTerms + 1;
        if (has_given_up_) return terms;
        for (const Term& change : left.changes) {
            LogicalPtr joined =
                make_join(join.join == JoinKind::kInner ? JoinKind::kInner : JoinKind::kLeft,
                          change.plan->clone(), right.now.clone(), conditions_of(join));
            joined->as<LogicalJoin>().lateral = join.lateral;
            terms.push_back({std::move(joined), change.is_negative->clone()});
        }
        for (const Term& change : right.changes)
            for (Term& old : left.before())
                terms.push_back({make_join(JoinKind::kInner, std::move(old.plan),
                                           change.plan->clone(), conditions_of(join)),
                                 make_comparison("<>", std::move(old.is_negative),
                                                 change.is_negative->clone())});
        if (join.join != JoinKind::kInner) add_changed_matches(join, left, right, terms);
        if (join.join != JoinKind::kFull) return terms;
        for (const Term& change : right.changes)
            terms.push_back(null_extended({make_join(JoinKind::kAnti, change.plan->clone(),
                                                     left.now.clone(), conditions_of(join)),
                                           change.is_negative->clone()},
                                          right.now, left.now));
        add_changed_matches(join, right, left, terms);
        return terms;
    }

    Term null_extended(Term rows, const LogicalOp& kept, const LogicalOp& other) {
        std::vector<ProjectItem> items = pass_through(typed_output_columns(kept));
        for (const OutputColumn& column : typed_output_columns(other))
            items.push_back({column, make_constant(Value::null(column.type))});
        return project(std::move(rows), items);
    }

    /// Returns a copy of `rows` with new column ids, and the join's conditions for it.
    std::pair<Term, std::vector<ExprPtr>> copy_for(const LogicalJoin& join, const Term& rows) {
        ColumnRenumberer renumberer(next_column_);
        Term copy{renumberer.copy(*rows.plan), renumberer.copy(*rows.is_negative)};
        std::vector<ExprPtr> conditions;
        for (const ExprPtr& condition : join.conditions)
            conditions.push_back(renumberer.copy(*condition));
        return {std::move(copy), std::move(conditions)};
    }

    /// Returns a subquery for the number of the `rows` that match the outer row. A negative row counts as -1.
    ExprPtr count_matches(const LogicalJoin& join, const Term& rows) {
        constexpr Oid kSumOfIntegers = 2108;
        const Type bigint{type_oid::kInt8};
        auto [copy, conditions] = copy_for(join, rows);
        auto sum = make_above<LogicalAggregate>(
            conditions.empty() ? std::move(copy.plan)
                               : filter_above(std::move(copy.plan), std::move(conditions)));
        ExprPtr weight =
            make_expr(ExprKind::kCase, {type_oid::kInt4},
                      expr_list(std::move(copy.is_negative), make_constant(Value::int4(-1)),
                                make_constant(Value::int4(1))));
        const OutputColumn total = new_column(bigint);
        sum->aggregates.push_back(
            {total, make_expr(ExprKind::kAggregate, bigint, expr_list(std::move(weight)), -1,
                              AggregateCall{Registry::instance().aggregate(kSumOfIntegers)})});
        ExprPtr subquery =
            make_expr(ExprKind::kSubquery, bigint, {}, -1,
                      SubqueryCall{SubqueryKind::kScalar, std::move(sum), {total.id}});
        return make_expr(ExprKind::kCoalesce, bigint,
                         expr_list(std::move(subquery), make_constant(Value::int8(0))));
    }

    /// Returns one term with the rows of all changes of `side`.
    Term united(const Side& side) {
        const std::vector<OutputColumn> columns = typed_output_columns(side.now);
        Term all = empty_append(columns);
        auto& append = all.plan->as<LogicalSetOperation>();
        for (const Term& change : side.changes) {
            const Term arm =
                project({change.plan->clone(), change.is_negative->clone()}, pass_through(columns));
            append.inputs.push_back(output_columns(
                *append.children.emplace_back(ColumnRenumberer(next_column_).copy(*arm.plan))));
        }
        return all;
    }

    /// Adds the NULL-extended rows for the old rows of `kept` that have lost their last match or gained their first.
    void add_changed_matches(const LogicalJoin& join, const Side& kept, const Side& other,
                             Terms& terms) {
        if (other.changes.empty()) return;
        const Term changes = united(other),
                   now{other.now.clone(), make_constant(Value::boolean(false))};
        for (Term& old : kept.before()) {
            auto [touching, conditions] = copy_for(join, changes);
            LogicalPtr plan = make_join(JoinKind::kSemi, std::move(old.plan),
                                        std::move(touching.plan), std::move(conditions));
            const OutputColumn matches = new_column({type_oid::kInt8}),
                               gained = new_column({type_oid::kInt8});
            plan = with_column(std::move(plan), {matches, count_matches(join, now)});
            plan = with_column(std::move(plan), {gained, count_matches(join, changes)});
            const ExprPtr is_unmatched =
                make_comparison("=", make_column(matches), make_constant(Value::int8(0)));
            ExprPtr was_unmatched = make_comparison("=", make_column(matches), make_column(gained));
            plan = filter_by(std::move(plan), make_comparison("<>", is_unmatched->clone(),
                                                              std::move(was_unmatched)));
            terms.push_back(null_extended(
                {std::move(plan),
                 make_comparison("=", std::move(old.is_negative), is_unmatched->clone())},
                kept.now, other.now));
        }
    }

    /// Unites the n-th terms of all inputs, so that the number of terms does not grow with the partitions.
    Terms of_append(const LogicalSetOperation& append) {
        Terms terms;
        for (std::size_t child = 0; child < append.children.size(); ++child) {
            std::vector<ProjectItem> items;
            for (std::size_t i = 0; i < append.columns.size(); ++i) {
                const Type type = append.columns[i].type;
                items.push_back({new_column(type), make_column(append.inputs[child][i], type)});
            }
            Terms arms = of(append.child(child));
            while (terms.size() < arms.size()) terms.push_back(empty_append(append.columns));
            for (std::size_t i = 0; i < arms.size(); ++i) {
                auto& united = terms[i].plan->as<LogicalSetOperation>();
                united.children.push_back(project(std::move(arms[i]), items).plan);
                united.inputs.push_back(output_columns(*united.children.back()));
            }
        }
        return terms;
    }

    Term empty_append(const std::vector<OutputColumn>& columns) {
        auto append = std::make_unique<LogicalSetOperation>();
        append->all = true;
        append->columns = columns;
        const OutputColumn sign = append->columns.emplace_back(new_column());
        return {std::move(append), make_column(sign)};
    }

    const IncrementalQuery& query_;
    const std::map<Oid, std::uint64_t>& changed_rows_;
    const std::set<Oid>& added_;
    ColumnId next_column_;
    bool has_given_up_ = false;
};

}  // namespace

std::optional<std::vector<LogicalPtr>> make_delta_plans(
    const IncrementalQuery& query, const std::map<Oid, std::uint64_t>& changed_rows,
    const std::set<Oid>& added) {
    std::vector<LogicalPtr> plans;
    DeltaBuilder builder(query, changed_rows, added);
    // The root is a projection, which appends the sign.
    for (DeltaBuilder::Term& term : builder.of(*query.input)) plans.push_back(std::move(term.plan));
    if (builder.has_given_up()) return std::nullopt;
    return plans;
}

}  // namespace aerolith
