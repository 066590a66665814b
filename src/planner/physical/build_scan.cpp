#include "catalog/index_cover.h"
#include "planner/physical/builder.h"
#include "planner/physical/row_search.h"
#include "planner/physical/scan_costs.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

bool order_matches(const std::vector<WantedOrder::Key>& have, const WantedOrder& wanted,
                   bool reverse) {
    if (wanted.keys.empty() || have.size() < wanted.keys.size()) return false;
    for (std::size_t i = 0; i < wanted.keys.size(); ++i) {
        if (have[i].column != wanted.keys[i].column ||
            have[i].descending != (wanted.keys[i].descending != reverse) ||
            have[i].nulls_first != (wanted.keys[i].nulls_first != reverse)) {
            return false;
        }
    }
    return true;
}

/// NOT NULL columns sort the same whichever way NULLs go: align so that the comparison above sees
/// that.
void ignore_null_order(const LogicalScan& scan, std::vector<WantedOrder::Key>& have,
                       const WantedOrder& wanted, bool reverse) {
    for (std::size_t i = 0; i < have.size() && i < wanted.keys.size(); ++i) {
        for (const ScanColumn& column : scan.columns) {
            if (column.id == have[i].column && column.number > 0 &&
                scan.table->column(column.number).not_null) {
                have[i].nulls_first = wanted.keys[i].nulls_first != reverse;
            }
        }
    }
}

struct Choice {
    double cost = 0;
    bool reverse = false;
    bool ordered = false;
    bool index_only = false;
};

bool is_covered(const LogicalScan& scan, const AccessPath& path) {
    if (!path.index) return false;
    std::vector<std::int16_t> numbers;
    numbers.reserve(scan.columns.size());
    for (const ScanColumn& column : scan.columns) numbers.push_back(column.number);
    return covers(*scan.table, *path.index, numbers);
}

/// `by_rows`: what segments would spare counts for nothing.
Choice cost_of(const LogicalScan& scan, AccessPath& path, double table_rows,
               const WantedOrder& wanted, bool by_rows, const PlanMethods& methods) {
    Choice choice{.index_only = methods.index_only_scan && is_covered(scan, path)};
    for (bool reverse : {false, true}) {
        std::vector<WantedOrder::Key> have = path.order;
        ignore_null_order(scan, have, wanted, reverse);
        if (!order_matches(have, wanted, reverse) || (reverse && path.search)) continue;
        choice.ordered = true;
        choice.reverse = reverse;
        break;
    }
    double rows = std::max(1.0, table_rows * path.selectivity);
    double fraction = choice.ordered ? wanted.fraction : 1;
    if (path.unique_lookup) {
        choice.cost = path.index ? 2 * kLookupCost : kLookupCost;
    } else if (path.search) {
        choice.cost =
            path.search->rows.cost + fraction * named_rows_cost(path.selectivity, table_rows);
    } else if (choice.index_only) {
        choice.cost =
            path.seeks * kSeekCost * cache_miss_factor(table_rows) + fraction * rows * kEntryCost;
    } else if (path.index) {
        choice.cost = (path.seeks * kSeekCost + fraction * rows * (kRowCost + kLookupCost)) *
                      cache_miss_factor(table_rows);
    } else {
        choice.cost = path.seeks * kSeekCost * cache_miss_factor(table_rows) +
                      (by_rows || choice.reverse || path.range.skips_first
                           ? fraction * rows * kRowCost
                           : table_scan_cost(scan, table_rows, fraction * rows));
    }
    if (!wanted.keys.empty() && !choice.ordered) choice.cost += PhysicalSort::cost_of(rows);
    return choice;
}

/// From one end of the table to the other.
bool reads_all(const AccessPath& path) {
    return !path.index && path.range.equal.empty() && !path.range.low && !path.range.high &&
           !path.range.skips_first;
}

bool is_enabled(const AccessPath& path, const PlanMethods& methods) {
    if (path.search) return methods.bitmap_scan;
    return reads_all(path) ? methods.seq_scan : methods.index_scan;
}

void each_bound(IndexRange& range, const auto& visit) {
    for (ExprPtr& value : range.equal) visit(value);
    if (range.low) visit(range.low);
    if (range.high) visit(range.high);
}

void each_operand(TermCondition& condition, const auto& visit) {
    if (condition.operand) visit(condition.operand);
    for (TermCondition& part : condition.parts) each_operand(part, visit);
}

/// `fixed` gets what is computed before the scan, `over_rows` the conditions.
void each_expr(RowSearch& search, const auto& fixed, const auto& over_rows) {
    each_operand(search.terms, fixed);
    if (search.range) each_bound(search.range->range, fixed);
    for (ExprPtr& condition : search.conditions) over_rows(condition);
    for (RowSearch& part : search.parts) each_expr(part, fixed, over_rows);
}

}  // namespace

PhysicalBuilder::Built PhysicalBuilder::build_scan(const LogicalScan& op,
                                                   std::vector<ExprPtr> conditions,
                                                   const WantedOrder& wanted) {
    double table_rows = estimator_.table_rows(op);
    std::vector<AccessPath> paths = access_paths(op, conditions, estimator_);
    if (!methods_.index_scan) {
        std::erase_if(paths, [](const AccessPath& path) { return !path.search; });
        std::ranges::move(access_paths(op, {}, estimator_), std::inserter(paths, paths.begin()));
    }
    // What an inverted index spares is to ask the rows, which costs as much in a segment.
    const bool by_rows = std::ranges::any_of(paths, [](const AccessPath& path) {
        return path.search && path.search->rows.kind == RowSearch::Kind::kTerms;
    });
    std::size_t best = 0;
    Choice chosen;
    for (std::size_t i = 0; i < paths.size(); ++i) {
        Choice choice = cost_of(op, paths[i], table_rows, wanted, by_rows, methods_);
        if (!is_enabled(paths[i], methods_)) choice.cost += kDisabledCost;
        // A unique lookup is taken whatever the statistics say.
        if (i == 0 || choice.cost < chosen.cost) best = i, chosen = choice;
    }
    AccessPath& path = paths[best];
    auto scan = std::make_unique<PhysicalScan>();
    scan->table = op.table;
    scan->alias = op.alias;
    scan->index = path.index;
    scan->unique_lookup = path.unique_lookup;
    scan->by_place = path.by_place;
    scan->index_only = chosen.index_only;
    scan->reverse = chosen.reverse && chosen.ordered;
    for (const ScanColumn& column : op.columns) {
        if (const auto paths = op.parts.find(column.id); paths != op.parts.end())
            scan->parts.emplace(scan->output.size(), paths->second);
        scan->output.push_back(column.number);
        scan->columns.push_back(column.id);
        scan->types.push_back(column.type);
    }
    if (op.gate) scan->gate = op.gate->clone();
    auto resolve_fixed = [&](ExprPtr& expr) { expr = resolve(*expr, {}); };
    scan->range = std::move(path.range);
    each_bound(scan->range, resolve_fixed);
    double selectivity = estimator_.selectivity(conditions);
    if (path.search) selectivity = std::min(selectivity, path.selectivity);
    for (std::size_t i = 0; i < conditions.size(); ++i) {
        bool consumed = std::ranges::find(path.consumed, i) != path.consumed.end();
        if (consumed) scan->index_conditions.push_back(resolve(*conditions[i], scan->columns));
        if (!consumed || scan->range.skips_first)
            scan->filter.push_back(resolve(*conditions[i], scan->columns));
    }
    if (path.search) {
        each_expr(path.search->rows, resolve_fixed,
                  [&](ExprPtr& condition) { condition = resolve(*condition, scan->columns); });
        path.search->table_rows = table_rows;
        path.search->other_conditions =
            std::exchange(scan->filter, resolve_all(conditions, scan->columns));
        scan->search = path.search;
    }
    scan->rows = std::max(1.0, table_rows * selectivity);
    scan->scanned_rows = table_rows * path.selectivity;
    const double measured =
        op.statistics ? op.statistics->bytes / std::max(1.0, op.statistics->rows) : 0;
    scan->scanned_bytes = scan->scanned_rows * std::max(measured, default_row_bytes(*op.table));
    scan->cost = chosen.cost;
    Built built{finish(std::move(scan)), {}};
    if (chosen.ordered)
        built.order = wanted.keys;
    else
        built.order = path.order;
    return built;
}

}  // namespace aerolith
