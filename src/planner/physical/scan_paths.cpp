#include <cmath>

#include "catalog/index_cover.h"
#include "planner/cost/estimated_value.h"
#include "planner/cost/joint_selectivity.h"
#include "planner/logical/comparisons.h"
#include "planner/logical/equalities.h"
#include "planner/physical/access_path.h"
#include "planner/physical/builder.h"
#include "planner/physical/key_bounds.h"
#include "planner/physical/operator_paths.h"
#include "planner/physical/path.h"
#include "planner/physical/remote_rows.h"
#include "planner/physical/scan_costs.h"
#include "planner/physical/scan_rules.h"
#include "planner/rules/condition_order.h"
#include "planner/rules/prune_partitions.h"

namespace aerolith {
namespace {

struct ColumnEquality {
    const Expr* column;
    const Expr* value;
};

/// Returns nullopt unless the condition is `column = value` for a column of the scan.
std::optional<ColumnEquality> column_equality(const LogicalScan& scan, const Expr& condition) {
    if (!is_transitive_equality(condition)) return std::nullopt;
    for (std::size_t side = 0; side < 2; ++side) {
        const Expr &column = *condition.children[side], &value = *condition.children[1 - side];
        if (strip_relabels(column).kind == ExprKind::kColumn &&
            !usable_bound(scan.columns, column) && usable_bound(scan.columns, value) &&
            is_harmless(value))
            return ColumnEquality{&column, &value};
    }
    return std::nullopt;
}

/// Returns `x = y` for each pair of conditions `column = x AND column = y` of a scan. No row meets the conditions
/// unless all of these equalities hold. The equalities read no column of the scan and cannot fail.
std::vector<ExprPtr> required_equalities(const LogicalScan& scan, const ConditionList& conditions) {
    std::vector<ExprPtr> required;
    if (conditions.size() < 2) return required;
    std::vector<ColumnEquality> firsts;
    for (const Expr* condition : conditions) {
        const std::optional<ColumnEquality> found = column_equality(scan, *condition);
        if (!found) continue;
        const auto first = std::ranges::find_if(firsts, [&](const ColumnEquality& known) {
            return same_expr(*known.column, *found->column);
        });
        if (first == firsts.end())
            firsts.push_back(*found);
        else if (ExprPtr test = make_equality_test(*first->value, *found->value))
            required.push_back(std::move(test));
    }
    return required;
}

/// Returns whether the conditions require a column to equal two different constants.
bool is_contradictory(const LogicalScan& scan, const ConditionList& conditions, EvalContext& eval) {
    return std::ranges::any_of(required_equalities(scan, conditions), [&](const ExprPtr& equality) {
        if (!std::ranges::all_of(equality->children, &Expr::is_constant)) return false;
        const std::optional<Value> holds = estimated_value(*equality, eval);
        return holds && !holds->as<bool>();
    });
}

/// Returns null unless ANALYZE has kept a sample of the column.
const ColumnStatistics* sampled_column(const LogicalScan& scan, std::int16_t number) {
    if (!scan.statistics) return nullptr;
    const auto found = scan.statistics->columns.find(number);
    return found == scan.statistics->columns.end() || found->second.sample.empty() ? nullptr
                                                                                   : &found->second;
}

/// Ignores a bound whose value is not known at planning time.
void add_known_bound(const KeyBound& bound, const ColumnStatistics& column, JointSelectivity& rows,
                     EvalContext& eval) {
    using Comparison = OperatorSpec::Kind;
    if (!bound.value || reads_setting(*bound.value)) return;
    if (bound.kind == KeyBound::Kind::kAnyOf) {
        if (const auto values = constant_elements(*bound.value))
            rows.add(column, Comparison::kEqual, *values);
    } else if (const std::optional<Value> value = estimated_value(*bound.value, eval)) {
        rows.add(column,
                 bound.kind == KeyBound::Kind::kLow    ? Comparison::kGreaterEqual
                 : bound.kind == KeyBound::Kind::kHigh ? Comparison::kLessEqual
                                                       : Comparison::kEqual,
                 {&*value, 1});
    }
}

/// Returns the fraction of the path's range that an ordered scan reads before the first matching row, if the conditions
/// are correlated with the order. For example, a scan by `id` finds the last hour's rows only at its end. Returns 0 if
/// the statistics show no such correlation.
double fraction_before_first_match(const LogicalScan& scan, const ConditionList& conditions,
                                   const AccessPath& path, bool reverse, EvalContext& eval) {
    // The sample has too few rows of one value to show their order.
    if (path.order.empty() || path.search || path.distance || !path.range.equal.empty()) return 0;
    const KeyColumn& key = path.order.front();
    const ColumnStatistics* ordered = sampled_column(scan, key.number);
    if (!ordered || !key.collation.empty() || !key.comparison_rule.empty()) return 0;
    JointSelectivity range, filter;
    for (const ScanColumn& column : scan.columns)
        if (const ColumnStatistics* statistics = sampled_column(scan, column.number))
            for (const KeyBound& bound :
                 key_bounds(scan.columns, conditions, {column.number, column.type}))
                add_known_bound(bound, *statistics, statistics == ordered ? range : filter, eval);
    return filter.fraction_before_first(range, *ordered, key.descending != reverse,
                                        key.nulls_first != reverse);
}

/// The selectivity of a join condition assumes that most outer values find no row if the outer column has more distinct
/// values. But a query typically selects the outer rows that do have matches, such as the dates on which there were
/// sales. Returns the factor that corrects for this.
double match_factor(const LogicalScan& scan, const Expr& condition, const Estimator& estimator) {
    if (!is_equality_call(condition)) return 1;
    const Expr *own = condition.children[0].get(), *outer = condition.children[1].get();
    if (!estimator.has_statistics(*own) || !estimator.has_statistics(*outer)) return 1;
    if (usable_bound(scan.columns, *own)) std::swap(own, outer);
    return std::max(1.0, estimator.distinct(*outer, 1) / estimator.distinct(*own, 1));
}

/// An ordered scan whose filter keeps less than this share of the rows stops early only if those are
/// spread evenly. Its cost is raised so that an index on the filter wins a near tie.
constexpr double kRareMatchShare = 0.05, kRareMatchPremium = 1.3;

/// The cost of searching a vector index for the first rows, and for each further row.
constexpr double kGraphSearchCost = 60, kGraphEntryCost = 2;

/// The state shared by the paths of one scan.
struct ScanCandidates {
    const LogicalScan& op;
    ConditionList conditions;
    PathSearch& search;
    const ScanRules rules{op, search};
    std::optional<OrderKey> first_key = {};  // of the wanted order, if the parent stops early
    std::vector<AccessPath> paths = {};
    double lookup_factor = 1;   // see match_factor(); for the last condition
    ConditionList masked = {};  // under row security: see mask_after_barrier()
    std::optional<double> corrected =
        {};  // the selectivity of all conditions, if a Rows hint changes it

    /// Hides from the indexes the conditions that must not select among hidden rows. TRUE takes their positions.
    void mask_after_barrier(std::size_t barrier_size) {
        const std::set<ColumnId> columns = output_column_set(op);
        masked = conditions;
        for (const Expr*& condition : std::span(masked).subspan(barrier_size))
            if (!is_plain_comparison(*condition, columns))
                condition = search.keep(make_constant(Value::boolean(true)));
    }

    void find_paths() {
        const ConditionList& searchable = masked.empty() ? conditions : masked;
        paths = access_paths(op, searchable, search.estimator);
        for (AccessPath& path : paths)
            if (std::ranges::count(path.consumed, conditions.size() - 1) > 0)
                path.selectivity = std::min(1.0, path.selectivity * lookup_factor);
        if (first_key) add_nearest_paths(op, searchable, *first_key, search.estimator, paths);
        rules.add_substitutes(searchable, search.estimator, paths);
        for (AccessPath& path : paths) {
            const bool is_exact = path.consumed.size() + path.implied.size() == conditions.size() &&
                                  path.rechecked.empty();
            if (corrected && !path.unique_lookup && !path.consumed.empty())
                path.selectivity = is_exact ? *corrected : std::max(path.selectivity, *corrected);
        }
    }
};

/// How one access path is used.
struct ScanChoice {
    std::size_t position = 0;  // in ScanCandidates::paths
    bool reverse = false;
    bool index_only = false;
    double fetched_fraction = 1;  // see fetched_fraction()
};

bool is_covered(const LogicalScan& scan, const ConditionList& conditions, const AccessPath& path) {
    if (!path.index || !scan.unread.empty()) return false;
    std::set<ColumnId> tested;
    for (std::size_t i = 0; !path.implied.empty() && i < conditions.size(); ++i)
        if (std::ranges::count(path.implied, i) == 0) collect_columns(*conditions[i], tested);
    std::vector<std::int16_t> numbers;
    numbers.reserve(scan.columns.size());
    for (const ScanColumn& column : scan.columns)
        if (path.implied.empty() || tested.contains(column.id) ||
            !scan.filter_columns.contains(column.id))
            numbers.push_back(column.number);
    return covers(*scan.table, *path.index, numbers);
}

/// Returns the conjunction of the conditions that must hold for the scan to return any row, or null; see
/// PhysicalScan::gate.
ExprPtr scan_gate(const LogicalScan& scan, const ConditionList& conditions, bool reads_one_row,
                  EvalContext& eval) {
    std::vector<ExprPtr> gates;
    if (!reads_one_row) gates = required_equalities(scan, conditions);
    if (scan.partition_condition) gates.push_back(partition_gate(scan, conditions, eval));
    for (const Expr* condition : conditions)
        if (usable_bound(scan.columns, *condition) && is_movable(*condition))
            gates.push_back(condition->clone());
    std::erase_if(gates, [](const ExprPtr& gate) {
        return gate->is_non_null_constant() && gate->value().as<bool>();
    });
    return gates.empty() ? nullptr : conjunction(std::move(gates));
}

/// Returns the fraction of an index range whose rows are fetched; see PhysicalScan::entry_filter.
double fetched_fraction(const LogicalScan& scan, const ConditionList& conditions,
                        const AccessPath& path, const Estimator& estimator) {
    if (!path.index || path.unique_lookup || path.distance) return 1;
    ConditionList tested;
    for (std::size_t i = 0; i < conditions.size(); ++i) {
        if (std::ranges::count(path.consumed, i) + std::ranges::count(path.implied, i) > 0)
            continue;
        std::set<ColumnId> read = columns_read_by(*conditions[i]);
        std::vector<std::int16_t> numbers;
        for (const ScanColumn& column : scan.columns)
            if (read.contains(column.id)) numbers.push_back(column.number);
        if (!numbers.empty() && covers(*scan.table, *path.index, numbers) &&
            is_harmless(*conditions[i]))
            tested.push_back(conditions[i]);
    }
    return estimator.selectivity(tested);
}

/// Sets the costs. With `by_rows`, column segments are assumed to save nothing.
void add_costs(const LogicalScan& scan, const AccessPath& path, const ScanChoice& choice,
               double table_rows, bool by_rows, PathProperties& out) {
    const double rows = std::max(1.0, table_rows * path.selectivity);
    const double miss_factor = cache_miss_factor(table_rows);
    if (path.unique_lookup) {
        out.startup_cost = out.total_cost = (path.index ? 2 : 1) * kLookupCost * miss_factor;
    } else if (path.nearest_index) {
        out.startup_cost = kGraphSearchCost;
        out.total_cost = out.startup_cost + rows * (kGraphEntryCost + row_fetch_cost(table_rows));
    } else if (path.search) {
        out.startup_cost = path.search->rows.cost;
        out.total_cost = out.startup_cost + bitmap_fetch_cost(path.selectivity, table_rows);
    } else {
        // A skip scan finds its ranges before it reads them.
        out.startup_cost =
            (path.range.skips_first || path.range.shape ? path.seeks : 1) * kSeekCost * miss_factor;
        out.total_cost = path.seeks * kSeekCost * miss_factor;
        if (choice.index_only)
            out.total_cost += rows * kEntryCost;
        else if (path.index)
            out.total_cost +=
                rows * std::max(kEntryCost * miss_factor,
                                kRowCost * miss_factor +
                                    choice.fetched_fraction * row_fetch_cost(table_rows));
        else if (by_rows || choice.reverse || path.range.skips_first)
            out.total_cost += rows * kRowCost;
        else
            out.total_cost += table_scan_cost(scan, table_rows, rows);
    }
}

/// Returns the cost of fetching the rows that a scan reads from other nodes. Paths include it. Plan nodes do not,
/// because a large scan can be distributed later, which also limits the cost.
double transfer_cost(const AccessPath& path, bool is_parameterized, double table_rows) {
    constexpr double kTransferRowCost = 1, kMaxCost = 5000;
    // The loop around a parameterized scan pays for the calls that it can batch.
    const double calls = path.range.skips_first         ? path.seeks
                         : path.search || path.distance ? 2
                                                        : !is_parameterized;
    if (path.unique_lookup) return calls * kRemoteCallCost;
    return calls * kRemoteCallCost +
           std::min(kMaxCost, table_rows * path.selectivity * kTransferRowCost);
}

/// Counts the rows that the filter rejects before the first match as startup cost. Without this, a
/// LIMIT above a join would pay for only a fraction of a scan that returns one or two rows.
void add_search_for_first_row(const ScanCandidates& candidates, const ScanChoice& choice,
                              PathProperties& out) {
    const AccessPath& path = candidates.paths[choice.position];
    if (path.unique_lookup ||
        path.consumed.size() + path.implied.size() == candidates.conditions.size())
        return;
    const double skipped = fraction_before_first_match(
        candidates.op, candidates.conditions, path, choice.reverse, candidates.search.methods.eval);
    const double table_rows = candidates.search.estimator.table_rows(candidates.op);
    // The skipped part of an index has none of the matching rows to fetch.
    double cost_without_matches = out.total_cost - out.startup_cost;
    if (path.index && !choice.index_only)
        cost_without_matches =
            std::max(cost_without_matches - out.rows * row_fetch_cost(table_rows),
                     table_rows * path.selectivity * kEntryCost);
    out.startup_cost =
        std::clamp(out.startup_cost + skipped * cost_without_matches,
                   std::min(out.cost_at(1 / out.rows), out.total_cost), out.total_cost);
}

void each_bound(IndexRange& range, const auto& visit) {
    for (auto* values : {&range.equal, &range.low_rest, &range.high_rest})
        for (ExprPtr& value : *values) visit(value);
    if (range.low) visit(range.low);
    if (range.high) visit(range.high);
    if (range.shape) visit(range.shape);
    if (range.radius) visit(range.radius);
}

void each_operand(TermCondition& condition, const auto& visit) {
    if (condition.operand) visit(condition.operand);
    for (TermCondition& part : condition.parts) each_operand(part, visit);
}

/// Calls `fixed` for the expressions that are computed before the scan, and `over_rows` for the row conditions.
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
        if (has(path.implied)) continue;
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

/// Returns whether the condition can be tested on the entries of the scan's index, before any other.
bool suits_entries(const Expr& condition, const PhysicalScan& scan) {
    std::vector<std::int16_t> numbers;
    bool needs_stored_form = false;
    walk(condition, [&](const Expr& node) {
        if (node.kind != ExprKind::kSlot) return;
        numbers.push_back(scan.output[node.column()]);
        needs_stored_form |= std::ranges::count(scan.unread, node.column()) > 0;
    });
    return !numbers.empty() && !needs_stored_form && covers(*scan.table, *scan.index, numbers) &&
           !contains_kind(condition, ExprKind::kSubquery) && is_harmless(condition);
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
    scan->repetition = op.repetition;
    scan->index = path.index;
    scan->nearest_index = path.nearest_index;
    scan->nearest_column = path.nearest_column;
    scan->unique_lookup = path.unique_lookup;
    scan->by_ctid = path.by_ctid;
    scan->index_only = choice.index_only;
    scan->reverse = choice.reverse;
    for (const ScanColumn& column : op.columns) {
        if (op.unread.contains(column.id))
            scan->unread.push_back(static_cast<std::uint32_t>(scan->output.size()));
        scan->output.push_back(column.number);
    }
    add_columns(op.columns, *scan);
    for (std::size_t slot = 0; slot < op.columns.size(); ++slot)
        if (const auto parts = op.parts.find(op.columns[slot].id); parts != op.parts.end())
            for (DocumentPath& steps : scan->parts[slot] = parts->second)
                for (DocumentStep& step : steps)
                    step.operand = builder.resolve(*step.operand, scan->columns);
    if (path.distance) scan->distance = builder.resolve(*path.distance, scan->columns);
    const double table_rows = candidates.search.estimator.table_rows(op);
    add_access(path, candidates.conditions, table_rows, *scan, builder);
    if (scan->index && !scan->index_only && !scan->unique_lookup && !scan->distance)
        for (const ExprPtr& condition : scan->filter)
            if (suits_entries(*condition, *scan)) scan->entry_filter.push_back(condition->clone());
    if (const ExprPtr gate = scan_gate(op, candidates.conditions, scan->unique_lookup,
                                       candidates.search.methods.eval))
        scan->gate = builder.resolve(*gate, {});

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
    if (candidates.first_key && properties.sorted_keys == 0 && is_assumed_narrow(scan->range))
        builder.note_risky_estimate();
    return finish(std::move(scan));
}

}  // namespace

PathSet scan_paths(const LogicalScan& op, const FilterConditions& own, const PathGoal& goal,
                   PathSearch& search) {
    const auto candidates = std::make_shared<ScanCandidates>(op, own.all, search);
    ConditionList& conditions = candidates->conditions;
    conditions.insert(conditions.end(), goal.conditions.begin(), goal.conditions.end());
    if (goal.stops_early && !goal.order.empty()) candidates->first_key = goal.order[0];
    if (goal.conditions.size() == 1)
        candidates->lookup_factor = match_factor(op, *goal.conditions[0], search.estimator);
    if (own.barrier_size) candidates->mask_after_barrier(*own.barrier_size);
    const double table_rows = search.estimator.table_rows(op);
    double selectivity =
        std::min(1.0, search.estimator.selectivity(conditions) * candidates->lookup_factor);
    if (search.estimator.hints()) {
        const double rows = std::max(1.0, table_rows * search.estimator.selectivity(own.all));
        if (const double hinted = search.estimator.corrected_rows(op, rows); hinted != rows) {
            selectivity =
                goal.conditions.empty() ? hinted / table_rows : selectivity * hinted / rows;
            candidates->corrected = std::min(1.0, selectivity);
        }
    }
    candidates->find_paths();
    const std::vector<AccessPath>& paths = candidates->paths;
    for (const AccessPath& path : paths)
        if (path.unique_lookup || !candidates->corrected)
            selectivity = std::min(selectivity, path.unique_lookup ? 0 : path.selectivity);
    const bool is_empty = is_contradictory(op, conditions, search.methods.eval);
    if (is_empty) selectivity = 0;
    // An inverted index saves testing the rows, and that test is no cheaper in a column segment.
    const bool by_rows = std::ranges::any_of(paths, [](const AccessPath& path) {
        return path.search && path.search->rows.kind == RowSearch::Kind::kTerms;
    });
    PathSet set(goal);
    const bool is_remote = expects_remote_rows(*op.table, search.methods.eval);
    for (std::size_t i = 0; i < paths.size(); ++i) {
        const AccessPath& path = paths[i];
        const ProvidedOrder order = provided_order(op, conditions, path, goal.order);
        ScanChoice choice{
            i, order.reverse,
            candidates->rules.allows_index_only() && is_covered(op, conditions, path)};
        if (!choice.index_only && !is_remote && (order.sorted_keys > 0 || !path.consumed.empty()))
            choice.fetched_fraction = fetched_fraction(op, conditions, path, search.estimator);
        PathProperties properties{
            .rows = std::max(1.0, table_rows * selectivity),
            .sorted_keys = order.sorted_keys,
            .is_parameterized = std::ranges::any_of(
                path.consumed, [&](std::size_t position) { return position >= own.all.size(); }),
            .remote_scans = is_remote ? 1.0 : 0.0,
            .is_key_lookup = path.unique_lookup,
            .has_open_range = order.has_open_range};
        const bool is_risky = goal.stops_early && order.sorted_keys > 0 && !path.unique_lookup &&
                              properties.rows < table_rows * path.selectivity * kRareMatchShare;
        const double transfer =
            is_remote ? transfer_cost(path, properties.is_parameterized, table_rows) : 0;
        const auto offer = [&](const ScanChoice& way) {
            add_costs(op, path, way, table_rows, by_rows, properties);
            properties.total_cost += transfer;
            if (is_risky && properties.sorted_keys > 0) properties.total_cost *= kRareMatchPremium;
            if (goal.stops_early &&
                (properties.sorted_keys > 0 || (goal.order.empty() && !set.dominates(properties))))
                add_search_for_first_row(*candidates, way, properties);
            if (is_empty) properties.startup_cost = properties.total_cost = 0;  // the gate skips it
            if (!candidates->rules.allows(path, way.reverse)) {
                properties.startup_cost += kDisabledCost;
                properties.total_cost += kDisabledCost;
            }
            PathProperties of_node = properties;
            of_node.total_cost = std::max(of_node.startup_cost, of_node.total_cost - transfer);
            search.offer(set, properties, [candidates, way, of_node](auto& builder, double f) {
                return scan_node(*candidates, way, of_node, f, builder);
            });
        };
        offer(choice);
        if (!choice.reverse && !is_risky) continue;
        properties.sorted_keys = 0;
        properties.has_open_range = false;
        offer({i, false, choice.index_only, choice.fetched_fraction});
    }
    return set;
}

}  // namespace aerolith
