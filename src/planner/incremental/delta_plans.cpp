#include "planner/incremental/delta_plans.h"

#include "planner/logical/make.h"

namespace aerolith {
namespace {

class DeltaBuilder {
  public:
    /// One summand of an operator's change. It has the operator's column ids.
    struct Term {
        LogicalPtr plan;
        ExprPtr is_negative;
    };
    using Terms = std::vector<Term>;

    DeltaBuilder(const IncrementalQuery& query, const std::map<Oid, std::uint64_t>& changed_rows)
        : query_(query), changed_rows_(changed_rows), next_column_(query.next_column) {}

    Terms of(const LogicalOp& op) {
        if (op.kind == LogicalKind::kScan) return of_scan(op.as<LogicalScan>());
        if (op.kind == LogicalKind::kJoin) return of_join(op);
        if (op.kind == LogicalKind::kSetOperation) return of_append(op.as<LogicalSetOperation>());
        Terms terms = of(op.child());
        for (Term& term : terms) {
            if (op.kind == LogicalKind::kProject)
                term = project(std::move(term), op.as<LogicalProject>().items);
            else
                term.plan = filter_above(std::move(term.plan), conditions_of(op));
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
        Terms terms;
        terms.push_back(project({std::move(rows), make_column(sign)}, items));
        return terms;
    }

    Terms of_join(const LogicalOp& join) {
        const Terms lefts = of(join.child(0)), rights = of(join.child(1));
        Terms terms;
        const auto add = [&](const LogicalOp& left, const LogicalOp& right, ExprPtr is_negative) {
            terms.push_back(
                {make_join(JoinKind::kInner, left.clone(), right.clone(), conditions_of(join)),
                 std::move(is_negative)});
        };
        for (const Term& left : lefts) add(*left.plan, join.child(1), left.is_negative->clone());
        for (const Term& right : rights) {
            add(join.child(0), *right.plan, right.is_negative->clone());
            for (const Term& left : lefts)
                add(*left.plan, *right.plan,
                    make_comparison("=", left.is_negative->clone(), right.is_negative->clone()));
        }
        return terms;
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
    ColumnId next_column_;
};

}  // namespace

std::vector<LogicalPtr> make_delta_plans(const IncrementalQuery& query,
                                         const std::map<Oid, std::uint64_t>& changed_rows) {
    std::vector<LogicalPtr> plans;
    // The root is a projection, which appends the sign.
    for (DeltaBuilder::Term& term : DeltaBuilder(query, changed_rows).of(*query.input))
        plans.push_back(std::move(term.plan));
    return plans;
}

}  // namespace aerolith
