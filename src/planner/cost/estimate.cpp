#include "planner/cost/estimate.h"

#include <cmath>

#include "catalog/index_methods.h"
#include "catalog/virtual_table.h"
#include "planner/cost/document_selectivity.h"
#include "planner/cost/estimated_value.h"
#include "planner/cost/group_estimates.h"
#include "planner/cost/joint_selectivity.h"
#include "planner/cost/term_selectivity.h"
#include "planner/hints/plan_hints.h"
#include "planner/logical/comparisons.h"
#include "planner/logical/filtered_scan.h"
#include "planner/logical/graph_search.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// These sizes make pg_attribute come last in the join order, so columns keep the order that tools expect.
double system_table_rows(std::string_view name) {
    return name == "pg_namespace"   ? 10
           : name == "pg_class"     ? 400
           : name == "pg_attribute" ? 3000
                                    : 100;
}

/// Returns null if no inverted index includes the column.
std::shared_ptr<TermSelectivity> term_shares_of(const RelationDescriptor& table,
                                                std::int16_t number,
                                                const ColumnStatistics& statistics) {
    if (statistics.terms.shares.empty() && statistics.terms.other_term_frequency == 0 &&
        statistics.common_values.empty() && statistics.histogram.empty())
        return nullptr;
    for (const IndexDescriptor& index : table.indexes) {
        if (!kind_of(index).has_postings) continue;
        const auto column = std::ranges::find(index.columns, number, &IndexColumn::number);
        if (column == index.columns.end()) continue;
        if (const auto served = operator_class_of(*column); served.ok() && !(*served)->uses_keys)
            return std::make_shared<TermSelectivity>(statistics, **served);
    }
    return nullptr;
}

/// Returns 0 if the expression reads no column.
ColumnId first_column_read(const Expr& expr) {
    if (expr.kind == ExprKind::kColumn) return expr.column();
    for (const ExprPtr& child : expr.children)
        if (const ColumnId found = child ? first_column_read(*child) : 0) return found;
    return 0;
}

}  // namespace

double default_row_bytes(const RelationDescriptor& table) {
    constexpr double kVariableWidth = 32, kRowOverhead = 24;
    double bytes = kRowOverhead;
    for (const ColumnDescriptor& column : table.columns) {
        std::int16_t length = type_info(column.type.oid).length;
        if (!column.dropped) bytes += length > 0 ? length : kVariableWidth;
    }
    return bytes;
}

/// Returns whether the statistics are for `type`. They are not if the column's type changed after ANALYZE, or if the
/// column is read with an earlier type.
bool is_of(const ColumnStatistics& statistics, const Type& type) {
    auto are = [&](const std::vector<Value>& values) {
        return values.empty() || values.front().type().oid == type.oid;
    };
    return are(statistics.common_values) && are(statistics.histogram);
}

void Estimator::register_scan(const LogicalScan& scan) {
    for (const ScanColumn& column : scan.columns) {
        ColumnEstimates facts;
        facts.table_rows = facts.scan_rows = facts.kept_rows = table_rows(scan);
        facts.keep = scan.statistics;
        if (scan.statistics) {
            auto found = scan.statistics->columns.find(column.number);
            if (found != scan.statistics->columns.end() && is_of(found->second, column.type))
                facts.statistics = &found->second;
        }
        facts.table = scan.table;
        facts.number = column.number;
        facts.scan = scan.columns.front().id;
        facts.unique = includes_unique_key(*scan.table, {column.number});
        if (facts.statistics)
            facts.terms = term_shares_of(*scan.table, column.number, *facts.statistics);
        has_paths_ |= facts.statistics && !facts.statistics->paths.empty();
        columns_[column.id] = facts;
    }
    if (scan.statistics && !scan.columns.empty()) register_index_expressions(scan);
}

void Estimator::register_index_expressions(const LogicalScan& scan) {
    for (const IndexExpressions& index : scan.index_expressions)
        for (std::uint32_t position = 0; position < index.columns.size(); ++position) {
            const Expr* expr = index.columns[position].get();
            const auto found = scan.statistics->expressions.find({index.index, position});
            if (!expr || found == scan.statistics->expressions.end() ||
                !is_of(found->second, expr->type))
                continue;
            const auto column = columns_.find(first_column_read(*expr));
            if (column == columns_.end() || facts(*expr)) continue;
            ColumnEstimates estimates = column->second;
            estimates.statistics = &found->second;
            estimates.unique = false;
            estimates.terms = nullptr;

            const auto group = scan.statistics->groups.find(index.index);
            estimates.number = group == scan.statistics->groups.end()
                                   ? std::int16_t{0}
                                   : group->second.expression_numbers.at(position);
            expressions_.insert(
                {column->first, {strip_relabels(*expr).clone(), std::move(estimates)}});
        }
}

void Estimator::register_cte(const LogicalCte& cte) {
    learn(cte.child(0));
    CteEstimates learnt{rows(cte.child(0))};
    for (const ColumnId id : cte.columns) {
        const auto known = columns_.find(id);
        learnt.columns.push_back(known == columns_.end() ? std::nullopt
                                                         : std::optional(known->second));
    }
    ctes_[cte.cte] = std::move(learnt);
}

void Estimator::register_cte_scan(const LogicalCteScan& scan) {
    const auto cte = ctes_.find(scan.cte);
    for (std::size_t i = 0; cte != ctes_.end() && i < scan.columns.size(); ++i) {
        if (!cte->second.columns[i]) continue;
        ColumnEstimates& facts = columns_[scan.columns[i].id] = *cte->second.columns[i];
        facts.table = nullptr;
        facts.scan = scan.columns.front().id;
        facts.scan_rows = facts.kept_rows = cte->second.rows;
    }
}

void Estimator::register_filtered_rows(const LogicalFilter& filter) {
    const double kept = rows(filter);
    for (const ScanColumn& column : filter.child().as<LogicalScan>().columns)
        columns_[column.id].kept_rows = kept;
}

/// Estimates the distinct values of row_number() and dense_rank(): the rows or distinct sort keys per partition.
void Estimator::register_window_numbers(const LogicalWindow& window) {
    for (const AggregateItem& item : window.calls) {
        const WindowFunction* function = item.call->get<WindowCall>().function;
        if (!function) continue;
        const WindowKind kind = function->spec->kind;
        if (kind != WindowKind::kRowNumber && kind != WindowKind::kDenseRank) continue;
        std::vector<const Expr*> keys = condition_list(window.window.partition);
        const double all = rows(window.child()), partitions = groups(keys, all);
        for (const SortKey& key : window.window.order) keys.push_back(key.expr.get());
        const double numbers = kind == WindowKind::kRowNumber ? all : groups(keys, all);
        columns_[item.column.id] = {.table_rows = numbers / partitions, .unique = true};
    }
}

void Estimator::learn(const LogicalOp& op, bool is_grouped) {
    if (op.kind == LogicalKind::kScan) return register_scan(op.as<LogicalScan>());
    if (op.kind == LogicalKind::kCteScan) return register_cte_scan(op.as<LogicalCteScan>());
    if (op.kind == LogicalKind::kCte) {
        register_cte(op.as<LogicalCte>());
        return learn(op.child(1), is_grouped);
    }
    is_grouped |= op.kind == LogicalKind::kDistinct ||
                  (op.kind == LogicalKind::kAggregate && !op.as<LogicalAggregate>().groups.empty());
    for (const LogicalPtr& child : op.children) learn(*child, is_grouped);
    if (is_grouped && op.kind == LogicalKind::kFilter && op.child().kind == LogicalKind::kScan)
        register_filtered_rows(op.as<LogicalFilter>());
    if (op.kind == LogicalKind::kSetOperation) {
        // Keep a column's statistics if all arms take it from the same table column.
        const auto& set = op.as<LogicalSetOperation>();
        const auto is_alike = [&](std::size_t i, const ColumnEstimates& first) {
            return std::ranges::all_of(set.inputs, [&](const std::vector<ColumnId>& arm) {
                const auto known = columns_.find(arm[i]);
                return known != columns_.end() && known->second.statistics == first.statistics;
            });
        };
        for (std::size_t i = 0; !set.inputs.empty() && i < set.columns.size(); ++i) {
            const auto first = columns_.find(set.inputs[0][i]);
            if (first != columns_.end() && first->second.statistics && is_alike(i, first->second))
                columns_[set.columns[i].id] = first->second;
        }
    }
    if (op.kind == LogicalKind::kWindow) register_window_numbers(op.as<LogicalWindow>());
    const auto pass_on = [this](const std::vector<ProjectItem>& items) {
        for (const ProjectItem& item : items)
            if (facts(*item.expr))
                columns_[item.column.id] = *facts(*item.expr);
            else if (item.expr->is_constant())
                columns_[item.column.id] = {.table_rows = 1, .unique = true};
    };
    if (op.kind == LogicalKind::kProject) pass_on(op.as<LogicalProject>().items);
    if (op.kind == LogicalKind::kAggregate) pass_on(op.as<LogicalAggregate>().groups);
}

const Estimator::ColumnEstimates* Estimator::facts(const Expr& expr) const {
    const Expr& column = strip_relabels(expr);
    if (column.kind != ExprKind::kColumn) {
        if (expressions_.empty()) return nullptr;
        for (auto [known, end] = expressions_.equal_range(first_column_read(column)); known != end;
             ++known)
            if (same_expr(*known->second.expr, column)) return &known->second.estimates;
        return nullptr;
    }
    const auto found = columns_.find(column.column());
    return found == columns_.end() ? nullptr : &found->second;
}

double Estimator::table_rows(const LogicalScan& scan) const {
    if (scan.statistics) return std::max(1.0, scan.statistics->rows);
    return std::max(kDefaultTableRows, scan.stored_bytes / default_row_bytes(*scan.table));
}

double Estimator::distinct(const Expr& expr, double rows) const {
    if (strip_relabels(expr).is_constant()) return 1;
    const ColumnEstimates* column = facts(expr);
    if (column && column->unique) return std::max(1.0, column->table_rows);
    if (column && column->statistics)
        return std::max(1.0, std::min(column->statistics->distinct, column->table_rows));
    if (const ColumnStatistics* document = document_statistics(expr))
        if (const PathStatistics* path = find_path_statistics(*document, expr))
            return std::max(1.0, path->values.distinct);
    return std::max(1.0, std::min(rows, 200.0));
}

const ColumnStatistics* Estimator::document_statistics(const Expr& expr) const {
    const auto column = has_paths_ ? columns_.find(first_column_read(expr)) : columns_.end();
    if (column == columns_.end() || !column->second.statistics ||
        column->second.statistics->paths.empty())
        return nullptr;
    // The statistics of an indexed expression come from a larger sample.
    const bool is_other = any_node(expr, [&](const Expr& node) {
        return node.kind == ExprKind::kColumn ? node.column() != column->first
                                              : facts(node) && node.kind != ExprKind::kRelabel;
    });
    return is_other ? nullptr : column->second.statistics;
}

/// Returns the fraction of left rows whose join keys occur on the right side, or nullopt if that is unknown.
std::optional<double> Estimator::matched_fraction(const LogicalJoin& join,
                                                  double right_rows) const {
    const std::vector<ColumnId> right_columns = output_columns(join.child(1));
    std::optional<double> least;
    for (const ExprPtr& condition : join.conditions) {
        const std::optional<Comparison> equality = comparison_of(*condition);
        if (!equality || equality->kind != OperatorSpec::Kind::kEqual || !equality->column ||
            !equality->other || !equality->column->is_known() || !equality->other->is_known())
            return std::nullopt;
        const Expr *left = equality->left, *right = equality->right;
        if (std::ranges::count(right_columns, first_column_read(*left)) > 0) std::swap(left, right);
        double values = distinct(*right, right_rows);
        // A filter removes all rows of some values, and those few values determine the size of an anti join.
        if (const double all_rows = facts(*right)->table_rows;
            join.join == JoinKind::kAnti && right_rows < all_rows)
            values *= 1 - std::pow(1 - right_rows / all_rows, all_rows / values);
        least = std::min(least.value_or(1), std::min(values, right_rows) / distinct(*left, 0));
    }
    return least;
}

double Estimator::join_rows(const LogicalJoin& join) const {
    double left = rows(join.child(0)), right = rows(join.child(1));
    double matched = std::max(1.0, left * right * selectivity(join.conditions));
    switch (join.join) {
        case JoinKind::kInner:
            return matched;
        case JoinKind::kLeft:
            return std::max(matched, left);
        case JoinKind::kRight:
            return std::max(matched, right);
        case JoinKind::kFull:
            return std::max(matched, left + right);
        case JoinKind::kSemi:
            return std::max(
                1.0,
                left *
                    matched_fraction(join, right).value_or(matched < left ? matched / left : 0.5));
        case JoinKind::kAnti:
            // A query that looks for unmatched rows presumably expects some.
            return std::max(1.0,
                            left * std::max(0.1, 1 - matched_fraction(join, right).value_or(0.5)));
    }
    return matched;
}

/// The columns of one table cannot have more combinations than the table has rows after filtering.
double Estimator::groups(const std::vector<const Expr*>& keys, double input_rows) const {
    struct OfTable {
        double rows = 0;
        std::vector<const Expr*> keys;
        std::set<std::int16_t> numbers;
    };
    std::map<std::pair<ColumnId, const TableStatistics*>, OfTable> tables;
    double all = 1;
    // The row number of a domain (rules/domain.h) determines the domain's other columns.
    const ColumnEstimates* first = keys.empty() ? nullptr : facts(*keys[0]);
    const ColumnId numbered =
        first && first->unique && !first->keep && !first->table ? first->scan : 0;
    for (const Expr* key : keys) {
        const ColumnEstimates* column = facts(*key);
        if (numbered != 0 && column && column != first && column->scan == numbered) continue;
        if (!column || !column->statistics) {
            all *= distinct(*key, input_rows);
            continue;
        }
        OfTable& table = tables[{column->scan, column->keep.get()}];
        table.rows = std::min(column->kept_rows, column->table_rows);
        table.keys.push_back(key);
        table.numbers.insert(column->number);
    }
    for (auto& [scan, table] : tables) {
        double combinations = take_known_combinations(table.numbers, *scan.second);
        std::vector<const ColumnStatistics*> others;
        for (const Expr* key : table.keys) {
            if (!table.numbers.contains(facts(*key)->number)) continue;
            combinations *= distinct(*key, input_rows);
            others.push_back(facts(*key)->statistics);
        }
        if (others.size() > 1) combinations *= combination_fraction(others);
        all *= std::min(combinations, table.rows);
    }
    return std::max(1.0, std::min(all, input_rows));
}

double Estimator::corrected_rows(const LogicalOp& op, double rows) const {
    const Hint* hint = hints_ && hints_->has(Hint::Kind::kRows)
                           ? hints_->find(Hint::Kind::kRows, relation_names(op))
                           : nullptr;
    // The other side of such a join has no name.
    if (hint && op.kind == LogicalKind::kJoin &&
        (relation_names(op.child(0)) == hint->relations ||
         relation_names(op.child(1)) == hint->relations))
        return rows;
    return hint ? hint->rows.of(rows) : rows;
}

double Estimator::rows(const LogicalOp& op) const {
    switch (op.kind) {
        case LogicalKind::kEmpty:
            return 1;
        case LogicalKind::kScan:
            return corrected_rows(op, table_rows(op.as<LogicalScan>()));
        case LogicalKind::kVirtualScan:
            return system_table_rows(op.as<LogicalVirtualScan>().table->name);
        case LogicalKind::kValues:
            return op.as<LogicalValues>().estimated_rows();
        case LogicalKind::kSetFunction:
            return estimated_rows(op.as<LogicalSetFunction>(), *eval_);
        case LogicalKind::kProjectSet:
            return rows(op.child()) * 100;
        case LogicalKind::kFilter:
            if (const auto* scan = hints_ ? below_filters(op).try_as<LogicalScan>() : nullptr)
                return corrected_rows(
                    op, std::max(1.0, table_rows(*scan) * selectivity(filter_conditions(op).all)));
            return std::max(1.0, rows(op.child()) * selectivity(op.as<LogicalFilter>()));
        case LogicalKind::kJoin:
            return corrected_rows(op, join_rows(op.as<LogicalJoin>()));
        case LogicalKind::kAggregate: {
            const auto& aggregate = op.as<LogicalAggregate>();
            std::vector<const Expr*> keys;
            keys.reserve(aggregate.groups.size());
            for (const ProjectItem& group : aggregate.groups) keys.push_back(group.expr.get());
            return keys.empty() ? 1 : groups(keys, rows(op.child()));
        }
        case LogicalKind::kDistinct:
            return groups(condition_list(op.as<LogicalDistinct>().keys), rows(op.child()));
        case LogicalKind::kLimit: {
            const auto& limit = op.as<LogicalLimit>();
            double input = rows(op.child());
            if (limit.limit && limit.limit->is_null_constant()) return input;
            if (limit.limit && limit.limit->is_constant())
                return std::min(input,
                                static_cast<double>(limit.limit->value().as<std::int64_t>()));
            return limit.limit ? std::max(1.0, input / 10) : input;
        }
        case LogicalKind::kSetOperation: {
            if (op.as<LogicalSetOperation>().op != LogicalSetOperation::Op::kUnion)
                return rows(op.child(0));
            double all = 0;
            for (const LogicalPtr& child : op.children) all += rows(*child);
            return all;
        }
        case LogicalKind::kCte:
            return rows(op.child(1));
        case LogicalKind::kRecursive:
            return rows(op.child(0)) * 10;
        case LogicalKind::kGraphSearch: {
            // Each step is assumed to multiply the paths by ten, until they cover the graph.
            const auto steps =
                std::min<std::int64_t>(op.as<LogicalGraphSearch>().rules.max_steps, 6);
            double paths =
                std::min(std::pow(10.0, steps), rows(op.child(GraphSearchRules::kAllSteps)));
            if (op.children.size() > GraphSearchRules::kTargets)
                paths = std::min(paths, rows(op.child(GraphSearchRules::kTargets)));
            return rows(op.child()) * std::max(1.0, paths);
        }
        case LogicalKind::kCteScan: {
            const auto& scan = op.as<LogicalCteScan>();
            auto known = ctes_.find(scan.cte);
            return known == ctes_.end() ? scan.estimated_rows : known->second.rows;
        }
        default:
            return op.children.empty() ? 1 : rows(op.child());
    }
}

}  // namespace aerolith
