#include "planner/incremental/match_view.h"

#include "functions/registry.h"
#include "planner/incremental/incremental_query.h"
#include "planner/logical/comparisons.h"
#include "planner/logical/make.h"

namespace aerolith {
namespace {

/// A tree of scans, filters, projections and inner joins in a form that does not depend on its shape or its column ids.
class JoinedRows {
  public:
    static std::optional<JoinedRows> of(const LogicalOp& op) {
        JoinedRows rows;
        if (!rows.find_tables(op, false)) return std::nullopt;
        std::ranges::stable_sort(rows.scans_, {},
                                 [](const auto& scan) { return scan.first->table->oid; });
        rows.describe(op);
        return rows;
    }

    std::size_t tables() const { return scans_.size(); }
    bool has_same_tables(const JoinedRows& other) const {
        const auto identity = [](const auto& scan) {
            return std::pair(scan.first->table->oid, scan.second);
        };
        return std::ranges::equal(scans_, other.scans_, {}, identity, identity);
    }
    const std::vector<ExprPtr>& conditions() const { return conditions_; }
    /// Returns an expression over the tree's output as one over the columns of its tables.
    ExprPtr normalized(const Expr& expr) const {
        ExprPtr copy = expr.clone();
        rewrite(copy, [this](ExprPtr& node) {
            if (node->kind == ExprKind::kColumn && values_.contains(node->column()))
                node = values_.at(node->column())->clone();
        });
        return copy;
    }

  private:
    bool find_tables(const LogicalOp& op, bool has_children) {
        bool is_plain = true;
        for_each_expr(op, [&](const Expr& expr) {
            is_plain &= !is_volatile(expr) && !contains_kind(expr, ExprKind::kSubquery);
        });
        if (const auto* scan = op.try_as<LogicalScan>()) {
            scans_.emplace_back(scan, has_children);
            return true;
        }
        const auto* join = op.try_as<LogicalJoin>();
        const bool is_family = op.kind == LogicalKind::kSetOperation && op.children.size() == 1;
        is_plain &= op.kind == LogicalKind::kProject || is_family ||
                    (join && join->join == JoinKind::kInner && !join->lateral) ||
                    (op.kind == LogicalKind::kFilter && !op.as<LogicalFilter>().is_barrier);
        return is_plain && std::ranges::all_of(op.children, [&](const LogicalPtr& child) {
                   return find_tables(*child, has_children || is_family);
               });
    }

    void describe(const LogicalOp& op) {
        constexpr ColumnId kFirstId = 1u << 29, kIdsPerTable = 4096, kSystemColumns = 16;
        for (const LogicalPtr& child : op.children) describe(*child);
        if (const auto* scan = op.try_as<LogicalScan>()) {
            const auto rank = static_cast<ColumnId>(
                std::ranges::find(scans_, scan, [](const auto& each) { return each.first; }) -
                scans_.begin());
            for (const ScanColumn& column : scan->columns)
                values_[column.id] = make_column(kFirstId + rank * kIdsPerTable + kSystemColumns +
                                                     static_cast<ColumnId>(column.number),
                                                 column.type);
        } else if (const auto* project = op.try_as<LogicalProject>()) {
            for (const ProjectItem& item : project->items)
                values_[item.column.id] = normalized(*item.expr);
        } else if (const auto* family = op.try_as<LogicalSetOperation>()) {
            for (std::size_t i = 0; i < family->columns.size(); ++i)
                values_[family->columns[i].id] =
                    normalized(*make_column(family->inputs[0][i], family->columns[i].type));
        } else {
            for_each_expr(op, [this](const Expr& condition) {
                conditions_.push_back(normalized(condition));
            });
        }
    }

    std::vector<std::pair<const LogicalScan*, bool>>
        scans_;  // each with whether it includes the table's partitions
    std::vector<ExprPtr> conditions_;
    std::map<ColumnId, ExprPtr> values_;
};

bool same_condition(const Expr& left, const Expr& right) {
    return same_expr(left, right) || (is_equality_call(left) && is_equality_call(right) &&
                                      left.call().op->commutator == right.call().op->oid &&
                                      same_expr(*left.children[0], *right.children[1]) &&
                                      same_expr(*left.children[1], *right.children[0]));
}

class ViewMatcher {
  public:
    ViewMatcher(const LogicalScan& scan, ColumnId& next_column)
        : scan_(scan), next_column_(next_column) {}

    /// Returns false if the view's query has an unsupported form.
    bool analyze(const BoundStatement& definition) {
        const auto* top = definition.plan->try_as<LogicalProject>();
        grouping_ = top ? top->child().try_as<LogicalAggregate>() : nullptr;
        rows_ = JoinedRows::of(grouping_ ? grouping_->child() : *definition.plan);
        if (!rows_ || (!grouping_ && rows_->tables() < 2)) return false;
        for (std::size_t i = 0; i < definition.fields.size(); ++i) {
            ExprPtr value = make_column(definition.fields[i].id, definition.fields[i].type);
            if (grouping_) {
                substitute_items(value, top->items);
                if (value->kind != ExprKind::kColumn) continue;
                const auto is_it = [id = value->column()](const auto& item) {
                    return item.column.id == id;
                };
                const auto group = std::ranges::find_if(grouping_->groups, is_it);
                value = (group != grouping_->groups.end()
                             ? group->expr
                             : std::ranges::find_if(grouping_->aggregates, is_it)->call)
                            ->clone();
            }
            const ColumnDescriptor& stored = scan_.table->columns[i];
            columns_.push_back({{stored.number, next_column_++, stored.name, value->type},
                                rows_->normalized(*value)});
        }
        return true;
    }

    std::optional<ViewMatch> replace_in(LogicalPtr& plan) {
        match_ = {};
        if (LogicalPtr replacement = replacement_of(*plan)) {
            plan = std::move(replacement);
            return match_;
        }
        for (LogicalPtr& child : plan->children)
            if (const std::optional<ViewMatch> match = replace_in(child)) return match;
        return std::nullopt;
    }

  private:
    struct StoredValue {
        ScanColumn column;
        ExprPtr value;
    };

    /// Returns `expr` as an expression over the view's columns, or null. A group keeps only one of equal values such as 1.0 and
    /// 1.00, so such a column cannot be an operand.
    ExprPtr over_view(const Expr& expr, bool is_operand) const {
        for (const auto& [column, value] : columns_)
            if (same_expr(*value, expr) &&
                !(grouping_ && is_operand && !equality_implies_identity(column.type)))
                return make_column(column.id, column.type);
        if (expr.kind == ExprKind::kColumn || expr.kind == ExprKind::kAggregate ||
            contains_kind(expr, ExprKind::kSubquery) || is_volatile(expr))
            return nullptr;
        ExprPtr copy = expr.clone();
        for (ExprPtr& child : copy->children)
            if (child && !(child = over_view(*child, true))) return nullptr;
        return copy;
    }

    /// Returns the view's rows that meet the conditions of `rows`, or null.
    LogicalPtr matching_rows(const JoinedRows& rows) {
        const auto is_among = [](const ExprPtr& condition, const JoinedRows& others) {
            return std::ranges::any_of(others.conditions(), [&](const ExprPtr& other) {
                return same_condition(*condition, *other);
            });
        };
        if (!rows.has_same_tables(*rows_) ||
            !std::ranges::all_of(rows_->conditions(),
                                 [&](const ExprPtr& each) { return is_among(each, rows); }))
            return nullptr;
        std::vector<ExprPtr> others;
        for (const ExprPtr& condition : rows.conditions())
            if (!is_among(condition, *rows_) && !others.emplace_back(over_view(*condition, true)))
                return nullptr;
        LogicalPtr plan = scan_.clone();
        for (const StoredValue& stored : columns_)
            plan->as<LogicalScan>().columns.push_back(stored.column);
        match_.is_filtered = !others.empty();
        return others.empty() ? std::move(plan) : filter_above(std::move(plan), std::move(others));
    }

    LogicalPtr replacement_of(const LogicalOp& op) {
        const auto* aggregate = op.try_as<LogicalAggregate>();
        if (aggregate ? !aggregate->grouping_sets.empty()
                      : grouping_ || op.kind != LogicalKind::kProject)
            return nullptr;
        const std::optional<JoinedRows> rows = JoinedRows::of(op.child());
        LogicalPtr input = rows ? matching_rows(*rows) : nullptr;
        if (!input) return nullptr;
        if (grouping_) return regrouped(*aggregate, *rows, std::move(input));
        std::set<ColumnId> read;
        for_each_expr(op, [&](const Expr& expr) { collect_columns(expr, read); });
        std::vector<ProjectItem> items;
        for (const OutputColumn& column : typed_output_columns(op.child())) {
            if (!read.contains(column.id)) continue;
            items.push_back({column, over_view(*rows->normalized(*make_column(column)), false)});
            if (!items.back().expr) return nullptr;
        }
        LogicalPtr above = op.clone();
        above->children[0] = project_above(std::move(input), std::move(items));
        return above;
    }

    LogicalPtr regrouped(const LogicalAggregate& query, const JoinedRows& rows, LogicalPtr input) {
        std::vector<ExprPtr> keys;
        std::vector<ProjectItem> groups, results;
        for (const ProjectItem& group : query.groups) {
            groups.push_back(
                {group.column, over_view(*keys.emplace_back(rows.normalized(*group.expr)), false)});
            if (!groups.back().expr) return nullptr;
        }
        // The only row of a view without groups exists even if the input is empty.
        if (grouping_->groups.empty() && (!query.groups.empty() || match_.is_filtered))
            return nullptr;
        const bool has_same_groups =
            std::ranges::all_of(grouping_->groups, [&](const ProjectItem& group) {
                const ExprPtr own = rows_->normalized(*group.expr);
                return std::ranges::any_of(
                    keys, [&](const ExprPtr& key) { return same_expr(*key, *own); });
            });
        auto coarser = std::make_unique<LogicalAggregate>();
        for (const AggregateItem& item : query.aggregates) {
            ExprPtr value = item.call->kind == ExprKind::kAggregate
                                ? over_view(*rows.normalized(*item.call), false)
                                : nullptr;
            if (value && !has_same_groups)
                value = rolled_up(*item.call, std::move(value), *coarser);
            if (!value) return nullptr;
            match_.is_exact &= is_exact_in_view(*item.call);
            results.push_back({item.column, std::move(value)});
        }
        if (!has_same_groups) {
            coarser->groups = std::exchange(groups, {});
            for (const ProjectItem& group : query.groups)
                groups.push_back(pass_through(group.column));
            coarser->children.push_back(std::move(input));
            input = std::move(coarser);
        }
        std::ranges::move(results, std::back_inserter(groups));
        return project_above(std::move(input), std::move(groups));
    }

    /// Adds an aggregate to `coarser` that combines the `partial` results of `call`, and returns the result, or null.
    ExprPtr rolled_up(const Expr& call, ExprPtr partial, LogicalAggregate& coarser) {
        using Kind = IncrementalAggregate::Kind;
        constexpr Oid kNumericToBigint = 1779;
        const Registry& registry = Registry::instance();
        const AggregateFunction* function = call.get<AggregateCall>().function;
        const std::optional<Kind> kind = incremental_kind(*function);
        const bool is_sum =
            (kind == Kind::kCount || kind == Kind::kSum) && !call.get<AggregateCall>().distinct;
        if (!is_sum && kind != Kind::kMin && kind != Kind::kMax) return nullptr;
        if (is_sum)
            for (const AggregateFunction& each : registry.all_aggregates())
                if (each.signature.name == "sum" && each.signature.arguments[0] == call.type.oid)
                    function = &each;
        const OutputColumn column{next_column_++, "",
                                  is_sum ? Type{function->signature.result} : call.type};
        coarser.aggregates.push_back(
            {column, make_expr(ExprKind::kAggregate, column.type, expr_list(std::move(partial)), -1,
                               AggregateCall{function})});
        ExprPtr result = make_column(column);
        if (column.type.oid != call.type.oid)
            result = make_function_call({registry.scalar(kNumericToBigint), nullptr, true},
                                        call.type, expr_list(std::move(result)));
        if (kind != Kind::kCount) return result;
        return make_expr(ExprKind::kCoalesce, call.type,
                         expr_list(std::move(result), make_constant(Value::int8(0))));
    }

    const LogicalScan& scan_;
    ColumnId& next_column_;
    const LogicalAggregate* grouping_ = nullptr;
    std::optional<JoinedRows> rows_;
    std::vector<StoredValue> columns_;
    ViewMatch match_;
};

}  // namespace

std::optional<ViewMatch> read_from_view(BoundStatement& query, const BoundStatement& definition,
                                        const LogicalScan& scan) {
    ViewMatcher matcher(scan, query.next_column);
    return matcher.analyze(definition) ? matcher.replace_in(query.plan) : std::nullopt;
}

}  // namespace aerolith
