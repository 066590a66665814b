#include "functions/text/collation_list.h"
#include "planner/cost/estimate.h"
#include "planner/cost/estimated_value.h"
#include "planner/cost/group_estimates.h"
#include "planner/cost/term_selectivity.h"
#include "planner/cost/value_shares.h"
#include "planner/logical/comparisons.h"
#include "planner/logical/pattern_prefix.h"
#include "types/type_info.h"

#include <cmath>
#include <numeric>
#include "planner/cost/document_selectivity.h"
#include "planner/cost/spatial_selectivity.h"

namespace aerolith {
namespace {

using OperatorKind = OperatorSpec::Kind;

constexpr double kDefaultEqual = 0.005, kDefaultInequality = 1.0 / 3, kDefaultLike = 0.02,
                 kDefaultContains = 0.01, kDefaultOther = 0.25;

double clamp(double selectivity) {
    return std::min(1.0, std::max(0.0, selectivity));
}

double like_selectivity(const ColumnStatistics* column, const Expr& call) {
    const std::string_view name = call.call().op->name;
    const Expr &text = *call.children[0], &pattern = *call.children[1];
    std::optional<double> share;
    if (std::string prefix = column ? pattern_prefix(call) : std::string(); !prefix.empty()) {
        const std::optional<double> before = fraction_below(*column, Value::text(prefix), false);
        ++prefix.back();
        const std::optional<double> through = fraction_below(*column, Value::text(prefix), false);
        // A prefix within one bucket of the histogram is rare, but not absent.
        if (before && through)
            return std::max(*through - *before, 1 / std::max(1.0, column->distinct));
    }
    if (column && name.find("~~") != name.npos && type_info(text.type.oid).category == 'S' &&
        pattern.is_non_null_constant())
        share = like_fraction(*column, pattern.value().as<std::string_view>(), name.ends_with('*'));
    return name.starts_with('!') ? 1 - share.value_or(kDefaultLike) : share.value_or(kDefaultLike);
}

/// Returns the argument of lower(), upper() or a comparison key, which has about as many distinct values, or null.
const Expr* case_folded(const Expr& expr) {
    constexpr Oid kLower = 870, kUpper = 871;
    const Oid function =
        expr.kind == ExprKind::kFunction ? expr.call().function->spec->oid : kInvalidOid;
    return function == kLower || function == kUpper || function == collation_function::kLower ||
                   function == collation_function::kUpper ||
                   function == collation_function::kComparisonKey
               ? expr.children[0].get()
               : nullptr;
}

bool is_in_list(const Expr& condition) {
    if (condition.kind != ExprKind::kAnyAll) return false;
    const auto& call = condition.get<AnyAllCall>();
    return call.op && call.op->kind == OperatorKind::kEqual && !call.all;
}

/// For `count(...) > n` or `count(...) >= n` over the groups of the operator, returns the number of
/// rows that a group must exceed. Returns nullopt for other conditions.
std::optional<double> exceeded_count(const LogicalAggregate& op, const Expr& condition) {
    const OperatorSpec* spec = called_operator(condition);
    if (!spec ||
        (spec->kind != OperatorKind::kGreater && spec->kind != OperatorKind::kGreaterEqual))
        return std::nullopt;
    const Expr &count = *condition.children[0], &bound = *condition.children[1];
    if (count.kind != ExprKind::kColumn || !bound.is_non_null_constant() ||
        !is_integer_type(bound.type.oid))
        return std::nullopt;
    for (const AggregateItem& item : op.aggregates) {
        const auto* call = std::get_if<AggregateCall>(&item.call->payload);
        if (item.column.id == count.column() && call && call->function->signature.name == "count" &&
            !call->distinct && !call->filter)
            return position_of(bound.value()).value_or(0) -
                   (spec->kind == OperatorKind::kGreaterEqual);
    }
    return std::nullopt;
}

/// Returns the share of groups that meet HAVING. Group sizes are assumed to be distributed
/// geometrically. The mean is only an estimate, so it never lowers the default share.
double having_selectivity(const LogicalFilter& filter, const Estimator& estimator) {
    const auto& groups = filter.child().as<LogicalAggregate>();
    double share = estimator.selectivity(filter.conditions);
    for (const ExprPtr& condition : filter.conditions)
        if (const std::optional<double> count = exceeded_count(groups, *condition)) {
            const double mean = estimator.rows(groups.child()) / estimator.rows(groups);
            const double larger = std::pow(1 - 1 / std::max(1.0, mean), std::max(0.0, *count));
            share *= std::max(1.0, larger / kDefaultInequality);
        }
    return clamp(share);
}

}  // namespace

bool Estimator::Comparison::is_below() const {
    return kind == OperatorKind::kLess || kind == OperatorKind::kLessEqual;
}

bool Estimator::Comparison::is_above() const {
    return kind == OperatorKind::kGreater || kind == OperatorKind::kGreaterEqual;
}

std::optional<Estimator::Comparison> Estimator::comparison_of(const Expr& condition) const {
    if (!called_operator(condition) || condition.children.size() != 2) return std::nullopt;
    const Expr *left = &strip_relabels(*condition.children[0]),
               *right = &strip_relabels(*condition.children[1]);
    const OperatorKind kind = condition.call().op->kind;
    if (left->kind != ExprKind::kColumn && (right->kind == ExprKind::kColumn || facts(*right)))
        return Comparison{right, mirrored(kind), left, facts(*right), facts(*left)};
    return Comparison{left, kind, right, facts(*left), facts(*right)};
}

double Estimator::equal_selectivity(const ColumnEstimates* column, const Expr& other) const {
    if (!column) return kDefaultEqual;
    if (column->unique) return 1.0 / std::max(1.0, column->table_rows);
    const ColumnStatistics* statistics = column->statistics;
    if (!statistics) return std::max(kDefaultEqual, 1.0 / std::max(1.0, column->table_rows));
    if (other.is_constant() && is_comparable(*statistics, other.value()))
        return equal_fraction(*statistics, other.value());
    constexpr double kSkew = 10, kNegligibleRows = 1000;
    const double average = (1 - statistics->null_fraction) / std::max(1.0, statistics->distinct);
    if (statistics->common_frequencies.empty()) return clamp(average);
    const bool is_skewed = std::ranges::max(statistics->common_frequencies) >
                           std::max(average * kSkew, kNegligibleRows / column->table_rows);
    has_ignored_skew_ |= is_skewed && contains_kind(other, ExprKind::kParameter);
    const bool is_setting = reads_setting(other);
    const std::optional<Value> value =
        is_skewed || !is_setting ? estimated_value(other, *eval_) : std::nullopt;
    if (!value || !is_comparable(*statistics, *value)) return clamp(average);
    has_read_setting_ |= is_setting;
    return equal_fraction(*statistics, *value);
}

double Estimator::truth_selectivity(const Expr& tested, bool truth) const {
    const ColumnEstimates* column = facts(tested);
    if (column && column->statistics)
        return equal_fraction(*column->statistics, Value::boolean(truth));
    if (tested.kind == ExprKind::kColumn) return 0.5;
    return truth ? selectivity(tested) : 1 - selectivity(tested);
}

double Estimator::any_selectivity(const Expr& condition) const {
    constexpr std::size_t kMaxLookedUp = 100;
    if (!is_in_list(condition)) return 0.5;
    const Expr &left = *condition.children[0], &array = *condition.children[1];
    const ColumnEstimates* column = facts(left);
    const std::optional<Value> known =
        estimated_length(array) <= kMaxLookedUp && !reads_setting(array)
            ? estimated_value(array, *eval_)
            : std::nullopt;
    if (const std::optional<std::vector<Value>> values =
            known ? constant_elements(*make_constant(*known)) : std::nullopt) {
        double share = 0;
        for (const Value& value : *values)
            share += equal_selectivity(column, *make_constant(value));
        return clamp(share);
    }
    return clamp(estimated_length(array) * equal_selectivity(column, *make_column(0, left.type)));
}

/// imply_conditions has already applied the per-table conditions that this OR implies, so divide out their selectivity.
double Estimator::or_selectivity(const Expr& condition) const {
    struct Implied {
        double none = 1;
        std::size_t arms = 0;
    };
    std::map<ColumnId, Implied> by_scan;
    std::set<ColumnId> all_scans;
    double none = 1;
    for (const ExprPtr& arm : condition.children) {
        none *= 1 - selectivity(*arm);
        std::map<ColumnId, std::vector<const Expr*>> parts;
        for (const ExprPtr& part :
             arm->kind == ExprKind::kAnd ? std::span(arm->children) : std::span(&arm, 1)) {
            std::set<ColumnId> scans;
            walk(*part, [&](const Expr& node) {
                if (node.kind == ExprKind::kColumn)
                    scans.insert(facts(node) ? facts(node)->scan : 0);
            });
            if (scans.size() == 1 && *scans.begin() != 0)
                parts[*scans.begin()].push_back(part.get());
            all_scans.merge(scans);
        }
        if (arm->kind != ExprKind::kAnd) continue;
        for (const auto& [scan, own] : parts) {
            if (own.size() == arm->children.size()) continue;
            const std::vector<double> shares = selectivities(own);
            by_scan[scan].none *=
                1 - std::reduce(shares.begin(), shares.end(), 1.0, std::multiplies());
            ++by_scan[scan].arms;
        }
    }
    double share = 1 - none;
    for (const auto& [scan, implied] : by_scan)
        if (all_scans.size() > 1 && implied.arms == condition.children.size() && implied.none < 1)
            share /= 1 - implied.none;
    return clamp(share);
}

/// Returns nullopt if the statistics give no estimate.
std::optional<double> Estimator::bound_selectivity(const Comparison& bound) const {
    if (!bound.column || !bound.column->statistics) return std::nullopt;
    const std::optional<Value> value = estimated_value(*bound.right, *eval_);
    if (!value) return std::nullopt;
    has_read_setting_ |= reads_setting(*bound.right);
    const ColumnStatistics& statistics = *bound.column->statistics;
    const std::optional<double> below = fraction_below(
        statistics, *value,
        bound.kind == OperatorKind::kLessEqual || bound.kind == OperatorKind::kGreater);
    if (!below) return std::nullopt;
    return clamp(bound.is_below() ? *below : 1 - statistics.null_fraction - *below);
}

/// Returns the selectivity of a lower and an upper bound on the same column.
double Estimator::range_selectivity(const Comparison& one, const Comparison& other) const {
    const std::optional<double> first = bound_selectivity(one), second = bound_selectivity(other);
    if (!first || !second) return kDefaultRangeSelectivity;
    return std::max(*first + *second - 1 + one.column->statistics->null_fraction,
                    1 / one.column->table_rows);
}

/// Returns the selectivity of several equalities between two scans, with each scan always on the same side. A side
/// cannot have more value combinations than rows. If one side is a unique key, the other is assumed to reference it.
double Estimator::key_selectivity(std::span<const Comparison> equalities) const {
    double most = 1, max_of_key = 0;
    for (const bool is_left : {true, false}) {
        std::set<std::int16_t> numbers;
        double combinations = 1;
        for (const Comparison& equality : equalities) {
            const ColumnEstimates& column = *(is_left ? equality.column : equality.other);
            numbers.insert(column.number);
            combinations *= distinct(is_left ? *equality.left : *equality.right, column.table_rows);
        }
        const ColumnEstimates& side = *(is_left ? equalities[0].column : equalities[0].other);
        most = std::max(most, std::min(combinations, side.scan_rows));
        if (side.table && includes_unique_key(*side.table, numbers))
            max_of_key = std::max(max_of_key, side.table_rows);
    }
    return 1 / (max_of_key > 0 ? max_of_key : most);
}

std::optional<double> Estimator::term_selectivity(const Expr& condition) const {
    if (condition.kind != ExprKind::kFunction || condition.children.size() != 2) return {};
    const OperatorSpec* op = condition.call().op;
    if (!op || op->kind == OperatorSpec::Kind::kEqual) return {};
    for (std::size_t side = 0; side < 2; ++side) {
        const Expr& operand = *condition.children[1 - side];
        const ColumnEstimates* column = facts(*condition.children[side]);
        if (column && column->terms && operand.is_constant())
            return column->terms->share(op->oid, side, operand.value());
    }
    return {};
}

std::optional<double> Estimator::spatial_call_selectivity(const Expr& call) const {
    // Without a sample, a window is assumed to be small, as in PostgreSQL.
    constexpr double kWindow = 0.002, kHalfSpace = 0.2;
    if (call.children.size() < 2 || is_equality_call(call)) return std::nullopt;
    const std::size_t first = facts(*call.children[0]) ? 0 : 1;
    std::optional<SpatialMatch> match = spatial_match(call, first);
    if (!match && !(match = spatial_match(call, 1 - first))) return std::nullopt;
    const ColumnEstimates *column = facts(strip_relabels(*match->value)),
                          *other = facts(strip_relabels(*match->operand));
    const auto known = [&](const Expr& expr) {
        return reads_setting(expr) ? std::nullopt : estimated_value(expr, *eval_);
    };
    const bool is_join = column && other && column->scan != other->scan;
    const double rows =
        std::max({1.0, column ? column->table_rows : 0, is_join ? other->table_rows : 0});
    if (column && column->statistics) {
        const std::optional<Value> window = known(*match->operand),
                                   radius = match->radius ? known(*match->radius) : std::nullopt;
        std::span<const Value> operands;
        if (window) operands = {&*window, 1};
        if (is_join && other->statistics) operands = other->statistics->histogram;
        if (const std::optional<double> share = spatial_selectivity(
                *match, column->statistics->histogram, operands, radius ? radius->as<double>() : 0);
            share && (radius || !match->radius))
            return std::max(*share, 1 / rows);
    }
    if (match->test >= SpatialTest::kLeft) return kHalfSpace;
    // Each row of the larger table is assumed to have one match at most.
    return is_join ? std::min(kWindow,
                              1 / std::max(1.0, std::min(column->table_rows, other->table_rows)))
                   : kWindow;
}

double Estimator::call_selectivity(const Expr& call) const {
    if (const std::optional<double> share = term_selectivity(call)) return *share;
    if (const std::optional<double> share = spatial_call_selectivity(call)) return *share;
    const std::optional<Comparison> found = comparison_of(call);
    if (!found) return kDefaultOther;
    const auto& [left, kind, right, column, other] = *found;
    // If false, the plan does not matter
    if (left->is_constant() && right->is_constant()) return 1;
    switch (kind) {
        case OperatorKind::kEqual:
            if (const Expr* text = case_folded(*left);
                !column && text && facts(*text) && reads_no_columns(*right))
                return equal_selectivity(facts(*text), *make_column(0, text->type));
            if (right->kind != ExprKind::kColumn && !other)
                return equal_selectivity(column, *right);
            return 1.0 / std::max(distinct(*left, column ? column->table_rows : 200),
                                  distinct(*right, other ? other->table_rows : 200));
        case OperatorKind::kNotEqual:
            return clamp(1 - equal_selectivity(column, *right));
        case OperatorKind::kLess:
        case OperatorKind::kLessEqual:
        case OperatorKind::kGreater:
        case OperatorKind::kGreaterEqual:
            return bound_selectivity(*found).value_or(kDefaultInequality);
        case OperatorKind::kLike:
            return like_selectivity(column ? column->statistics : nullptr, call);
        case OperatorKind::kContains:
            return kDefaultContains;
        case OperatorKind::kOther:
            if (subnet_side(call)) return kDefaultContains;
            break;
    }
    return kDefaultOther;
}

double Estimator::selectivity(const Expr& condition) const {
    const bool is_compound = condition.kind == ExprKind::kAnd || condition.kind == ExprKind::kOr;
    if (const ColumnStatistics* document = is_compound ? nullptr : document_statistics(condition))
        if (const std::optional<double> share =
                document_selectivity(*document, {&condition}, *eval_))
            return *share;
    switch (condition.kind) {
        case ExprKind::kConstant:
            return !condition.value().is_null() && condition.value().as<bool>() ? 1 : 0;
        case ExprKind::kAnd:
            return selectivity(condition.children);
        case ExprKind::kOr:
            return or_selectivity(condition);
        case ExprKind::kNot:
            return truth_selectivity(*condition.children.front(), false);
        case ExprKind::kFunction:
            return call_selectivity(condition);
        case ExprKind::kIsNull:
        case ExprKind::kIsNotNull: {
            const ColumnEstimates* column = facts(*condition.children.front());
            double nulls = column && column->statistics ? column->statistics->null_fraction : 0.005;
            return condition.kind == ExprKind::kIsNull ? nulls : 1 - nulls;
        }
        case ExprKind::kAnyAll:
            return any_selectivity(condition);
        case ExprKind::kSubquery:
            return 0.5;
        case ExprKind::kColumn:
            return truth_selectivity(condition, true);
        case ExprKind::kBooleanTest: {
            using enum BooleanTestKind;
            const BooleanTestKind test = condition.get<BooleanTestKind>();
            if (test == kUnknown || test == kNotUnknown) return 0.5;
            const double share =
                truth_selectivity(*condition.children[0], test == kTrue || test == kNotTrue);
            return test == kTrue || test == kFalse ? share : 1 - share;
        }
        default:
            // The binder adds the comparison of the first pair as a separate condition.
            if (row_comparison_step(condition)) return 1;
            return condition.type.oid == type_oid::kBool ? 0.5 : kDefaultOther;
    }
}

double Estimator::selectivity(const std::vector<ExprPtr>& conditions) const {
    return selectivity(condition_list(conditions));
}

double Estimator::selectivity(const std::vector<const Expr*>& conditions) const {
    double product = 1;
    for (double share : selectivities(conditions)) product *= share;
    return clamp(product);
}

/// IS NULL above an outer join usually selects the unmatched rows, which column statistics do not describe.
double Estimator::selectivity(const LogicalFilter& filter) const {
    if (filter.child().kind == LogicalKind::kAggregate) return having_selectivity(filter, *this);
    const auto* join = filter.child().try_as<LogicalJoin>();
    if (!join || (join->join != JoinKind::kLeft && !keeps_unmatched_right(join->join)))
        return selectivity(filter.conditions);
    double share = 1;
    for (const ExprPtr& condition : filter.conditions)
        share *= condition->kind == ExprKind::kIsNull ? 0.5 : selectivity(*condition);
    return share;
}

std::optional<Estimator::Restriction> Estimator::restriction_of(const Expr& condition) const {
    if (const std::optional<Comparison> found = comparison_of(condition)) {
        if (!found->column || !found->right->is_constant()) return std::nullopt;
        return Restriction{found->column, found->kind, {found->right->value()}};
    }
    if (is_in_list(condition)) {
        const ColumnEstimates* column = facts(*condition.children[0]);
        auto values = column ? constant_elements(*condition.children[1]) : std::nullopt;
        if (!values) return std::nullopt;
        return Restriction{column, OperatorKind::kEqual, *std::move(values)};
    }
    if (condition.kind != ExprKind::kOr) return std::nullopt;
    Restriction all{nullptr, OperatorKind::kEqual};
    for (const ExprPtr& arm : condition.children) {
        const std::optional<Restriction> one = restriction_of(*arm);
        if (!one || one->kind != all.kind || (all.column && one->column != all.column))
            return std::nullopt;
        all.column = one->column;
        all.values.insert(all.values.end(), one->values.begin(), one->values.end());
    }
    return all;
}

void Estimator::add_dependence(std::span<const Expr* const> conditions,
                               std::vector<double>& shares) const {
    struct OfTable {
        std::vector<ColumnCondition> conditions = {};
        std::vector<std::size_t> positions = {};
    };
    std::map<std::pair<ColumnId, const TableStatistics*>, OfTable> tables;
    std::map<const ColumnEstimates*, std::size_t> lists;
    for (std::size_t at = 0; at < conditions.size(); ++at) {
        const std::optional<Restriction> found = restriction_of(*conditions[at]);
        if (!found || !found->column->statistics) continue;
        const ColumnEstimates& column = *found->column;
        if (column.unique && found->kind == OperatorKind::kEqual) return;
        if (found->kind == OperatorKind::kEqual) {
            // Of two value lists for the same column, one usually contains the other.
            const auto [first, is_new] = lists.try_emplace(&column, at);
            if (!is_new)
                shares[first->second] = std::min(shares[first->second], shares[at]), shares[at] = 1;
        }
        OfTable& table = tables[{column.scan, column.keep.get()}];
        table.conditions.push_back({column.number, column.statistics, found->kind, found->values});
        table.positions.push_back(at);
    }
    for (auto& [scan, table] : tables) {
        for (std::size_t i = 0; i < table.positions.size(); ++i)
            table.conditions[i].selectivity = shares[table.positions[i]];
        shares[table.positions.front()] *= dependence_of(std::move(table.conditions), *scan.second);
    }
}

void Estimator::add_path_dependence(std::span<const Expr* const> conditions,
                                    std::vector<double>& shares) const {
    std::map<std::pair<const PathStatistics*, ColumnId>, std::vector<std::size_t>> by_path;
    for (std::size_t at = 0; at < conditions.size(); ++at)
        if (const ColumnStatistics* document = document_statistics(*conditions[at]))
            if (const PathStatistics* path = find_path_statistics(*document, *conditions[at]);
                path && path->values_per_row == 1)
                by_path[{path, *columns_read_by(*conditions[at]).begin()}].push_back(at);
    for (const auto& [path, positions] : by_path) {
        std::vector<const Expr*> all;
        for (const std::size_t at : positions) all.push_back(conditions[at]);
        const std::optional<double> share =
            all.size() > 1 ? document_selectivity(*document_statistics(*all[0]), all, *eval_)
                           : std::nullopt;
        if (!share) continue;
        double least = *share;
        for (const std::size_t at : positions)
            least = std::min(least, std::exchange(shares[at], 1));
        shares[positions[0]] = least;
    }
}

std::vector<double> Estimator::selectivities(std::span<const Expr* const> conditions) const {
    std::vector<double> shares;
    std::map<const ColumnEstimates*, std::pair<std::size_t, Comparison>> open_ranges;
    std::map<std::pair<ColumnId, ColumnId>, std::pair<std::size_t, std::vector<Comparison>>> keys;
    for (const Expr* condition : conditions) {
        const std::size_t at = shares.size();
        // A condition without columns keeps all rows or none, and the plan matters only if it keeps all.
        const bool is_gate = !condition->is_constant() && reads_no_columns(*condition);
        shares.push_back(is_gate ? 1 : selectivity(*condition));
        std::optional<Comparison> found = comparison_of(*condition);
        if (!found || !found->column || conditions.size() == 1) continue;
        if (!found->other && (found->is_below() || found->is_above())) {
            const auto range = open_ranges.try_emplace(found->column, at, *found).first;
            const auto& [first, bound] = range->second;
            if (bound.is_below() == found->is_below()) continue;
            shares[first] = range_selectivity(bound, *found);
            shares[at] = 1;
            open_ranges.erase(range);
        } else if (found->kind == OperatorKind::kEqual && found->other &&
                   found->column->scan != found->other->scan) {
            if (found->column->scan > found->other->scan)
                found = {found->right, found->kind, found->left, found->other, found->column};
            auto& [first, equalities] = keys[{found->column->scan, found->other->scan}];
            equalities.push_back(*found);
            if (equalities.size() == 1) {
                first = at;
                continue;
            }
            shares[first] = key_selectivity(equalities);
            shares[at] = 1;
        }
    }
    if (conditions.size() > 1) add_dependence(conditions, shares);
    if (conditions.size() > 1 && has_paths_) add_path_dependence(conditions, shares);
    return shares;
}

}  // namespace aerolith
