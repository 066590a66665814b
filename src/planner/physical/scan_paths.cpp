#include <cmath>

#include "catalog/index_cover.h"
#include "planner/physical/access_path.h"
#include "planner/physical/builder.h"
#include "planner/physical/operator_paths.h"
#include "planner/physical/scan_costs.h"

namespace aerolith {
namespace {

/// What the paths of one scan share.
struct ScanCandidates {
    const LogicalScan& op;
    ConditionList conditions;
    PathSearch& search;
    std::vector<AccessPath> paths = {};

    void find_paths() {
        paths = access_paths(op, conditions, search.estimator);
        if (search.methods.index_scan) return;
        std::erase_if(paths, [](const AccessPath& path) { return !path.search; });
        std::ranges::move(access_paths(op, {}, search.estimator),
                          std::inserter(paths, paths.begin()));
    }
};

/// How one access path is used.
struct ScanChoice {
    std::size_t position = 0;  // in ScanCandidates::paths
    bool reverse = false;
    bool index_only = false;
};

bool is_covered(const LogicalScan& scan, const AccessPath& path) {
    if (!path.index) return false;
    std::vector<std::int16_t> numbers;
    numbers.reserve(scan.columns.size());
    for (const ScanColumn& column : scan.columns) numbers.push_back(column.number);
    return covers(*scan.table, *path.index, numbers);
}

bool is_enabled(const AccessPath& path, const PlanMethods& methods) {
    if (path.search) return methods.bitmap_scan;
    const bool reads_all = !path.index && path.range.equal.empty() && !path.range.low &&
                           !path.range.high && !path.range.skips_first;
    return reads_all ? methods.seq_scan : methods.index_scan;
}

/// Sets the costs. With `by_rows`, column segments are assumed to save nothing.
void add_costs(const LogicalScan& scan, const AccessPath& path, const ScanChoice& choice,
               double table_rows, bool by_rows, PathProperties& out) {
    const double rows = std::max(1.0, table_rows * path.selectivity);
    const double miss_factor = cache_miss_factor(table_rows);
    if (path.unique_lookup) {
        out.startup_cost = out.total_cost = (path.index ? 2 : 1) * kLookupCost * miss_factor;
    } else if (path.search) {
        out.startup_cost = path.search->rows.cost;
        out.total_cost = out.startup_cost + named_rows_cost(path.selectivity, table_rows);
    } else {
        // A skip scan finds its ranges before it reads them.
        out.startup_cost = (path.range.skips_first ? path.seeks : 1) * kSeekCost * miss_factor;
        out.total_cost = path.seeks * kSeekCost * miss_factor;
        if (choice.index_only)
            out.total_cost += rows * kEntryCost;
        else if (path.index)
            out.total_cost += rows * (kRowCost + kLookupCost) * miss_factor;
        else if (by_rows || choice.reverse || path.range.skips_first)
            out.total_cost += rows * kRowCost;
        else
            out.total_cost += table_scan_cost(scan, table_rows, rows);
    }
}

void each_bound(IndexRange& range, const auto& visit) {
    for (auto* values : {&range.equal, &range.low_rest, &range.high_rest})
        for (ExprPtr& value : *values) visit(value);
    if (range.low) visit(range.low);
    if (range.high) visit(range.high);
}

void each_operand(TermCondition& condition, const auto& visit) {
    if (condition.operand) visit(condition.operand);
    for (TermCondition& part : condition.parts) each_operand(part, visit);
}

/// `fixed` gets the expressions that are computed before the scan, `over_rows` the conditions.
void each_expr(RowSearch& search, const auto& fixed, const auto& over_rows) {
    each_operand(search.terms, fixed);
    if (search.range) each_bound(search.range->range, fixed);
    for (ExprPtr& condition : search.conditions) over_rows(condition);
    for (RowSearch& part : search.parts) each_expr(part, fixed, over_rows);
}

/// Moves the range or the search of `path` into the node, and distributes the conditions.
void add_access(AccessPath& path, const ConditionList& conditions, double table_rows,
                PhysicalScan& scan, PhysicalBuilder& builder) {
    const auto resolve_fixed = [&](ExprPtr& expr) { expr = builder.resolve(*expr, {}); };
    scan.range = std::move(path.range);
    each_bound(scan.range, resolve_fixed);
    for (std::size_t i = 0; i < conditions.size(); ++i) {
        const auto has = [i](const auto& positions) {
            return std::ranges::count(positions, i) > 0;
        };
        if (has(path.consumed))
            scan.index_conditions.push_back(builder.resolve(*conditions[i], scan.columns));
        if (!has(path.consumed) || has(path.rechecked))
            scan.filter.push_back(builder.resolve(*conditions[i], scan.columns));
    }
    if (!path.search) return;
    each_expr(path.search->rows, resolve_fixed,
              [&](ExprPtr& condition) { condition = builder.resolve(*condition, scan.columns); });
    path.search->table_rows = table_rows;
    path.search->other_conditions =
        std::exchange(scan.filter, builder.resolve_all(conditions, scan.columns));
    scan.search = path.search;
}

PhysicalPtr scan_node(ScanCandidates& candidates, const ScanChoice& choice,
                      const PathProperties& properties, double fraction, PhysicalBuilder& builder) {
    if (candidates.paths.empty()) candidates.find_paths();
    AccessPath path = std::move(candidates.paths[choice.position]);
    candidates.paths.clear();

    const LogicalScan& op = candidates.op;
    auto scan = std::make_unique<PhysicalScan>();
    scan->table = op.table;
    scan->alias = op.alias;
    scan->index = path.index;
    scan->unique_lookup = path.unique_lookup;
    scan->by_place = path.by_place;
    scan->index_only = choice.index_only;
    scan->reverse = choice.reverse;
    for (const ScanColumn& column : op.columns) {
        if (const auto parts = op.parts.find(column.id); parts != op.parts.end())
            scan->parts.emplace(scan->output.size(), parts->second);
        scan->output.push_back(column.number);
    }
    add_columns(op.columns, *scan);
    if (op.gate) scan->gate = op.gate->clone();
    const double table_rows = candidates.search.estimator.table_rows(op);
    add_access(path, candidates.conditions, table_rows, *scan, builder);

    const double measured =
        op.statistics ? op.statistics->bytes / std::max(1.0, op.statistics->rows) : 0;
    scan->rows = properties.rows;
    scan->scanned_rows = table_rows * path.selectivity;
    scan->scanned_bytes =
        fraction * scan->scanned_rows * std::max(measured, default_row_bytes(*op.table));
    if (fraction < 1) scan->expected_rows = std::ceil(fraction * scan->scanned_rows);
    scan->startup_cost = properties.startup_cost;
    scan->cost = properties.cost_at(fraction);
    if (fraction < 1 && !scan->filter.empty()) builder.note_risky_estimate();
    return finish(std::move(scan));
}

}  // namespace

PathSet scan_paths(const LogicalScan& op, const ConditionList& own, const PathGoal& goal,
                   PathSearch& search) {
    const auto candidates = std::make_shared<ScanCandidates>(op, own, search);
    ConditionList& conditions = candidates->conditions;
    conditions.insert(conditions.end(), goal.conditions.begin(), goal.conditions.end());
    candidates->find_paths();
    const std::vector<AccessPath>& paths = candidates->paths;

    const double table_rows = search.estimator.table_rows(op);
    double selectivity = search.estimator.selectivity(conditions);
    for (const AccessPath& path : paths)
        selectivity = std::min(selectivity, path.unique_lookup ? 0 : path.selectivity);
    // An inverted index saves testing the rows, which costs as much in a segment.
    const bool by_rows = std::ranges::any_of(paths, [](const AccessPath& path) {
        return path.search && path.search->rows.kind == RowSearch::Kind::kTerms;
    });
    PathSet set(goal);
    for (std::size_t i = 0; i < paths.size(); ++i) {
        const AccessPath& path = paths[i];
        const ProvidedOrder order = provided_order(op, conditions, path, goal.order);
        const ScanChoice choice{i, order.reverse,
                                search.methods.index_only_scan && is_covered(op, path)};
        PathProperties properties{
            .rows = std::max(1.0, table_rows * selectivity),
            .sorted_keys = order.sorted_keys,
            .is_parameterized = std::ranges::any_of(
                path.consumed, [&](std::size_t position) { return position >= own.size(); }),
            .remote_scans = may_be_away(*op.table) ? 1.0 : 0.0,
            .is_key_lookup = path.unique_lookup,
            .has_open_range = order.has_open_range};
        const auto offer = [&](const ScanChoice& way) {
            add_costs(op, path, way, table_rows, by_rows, properties);
            if (!is_enabled(path, search.methods)) {
                properties.startup_cost += kDisabledCost;
                properties.total_cost += kDisabledCost;
            }
            search.offer(set, properties, [candidates, way, properties](auto& builder, double f) {
                return scan_node(*candidates, way, properties, f, builder);
            });
        };
        offer(choice);
        if (!choice.reverse) continue;
        properties.sorted_keys = 0;
        properties.has_open_range = false;
        offer({i, false, choice.index_only});
    }
    return set;
}

}  // namespace aerolith
