#include "planner/cost/estimate.h"
#include "planner/cost/term_shares.h"
#include "planner/cost/value_shares.h"
#include "planner/logical/comparisons.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

using OperatorKind = OperatorSpec::Kind;

constexpr double kDefaultEqual = 0.005, kDefaultRange = 0.005, kDefaultInequality = 1.0 / 3,
                 kDefaultLike = 0.02, kDefaultContains = 0.01, kDefaultOther = 0.25;

double clamp(double selectivity) {
    return std::min(1.0, std::max(0.0, selectivity));
}

double like_selectivity(const ColumnStatistics* column, const Expr& call) {
    const std::string_view name = call.call().op->name;
    const Expr &text = *call.children[0], &pattern = *call.children[1];
    std::optional<double> share;
    if (column && name.ends_with("~~") && type_info(text.type.oid).category == 'S' &&
        pattern.is_constant() && !pattern.is_null_constant())
        share = share_like(*column, pattern.value().as<std::string_view>());
    return name.starts_with('!') ? 1 - share.value_or(kDefaultLike) : share.value_or(kDefaultLike);
}

}  // namespace

bool Estimator::Comparison::is_below() const {
    return kind == OperatorKind::kLess || kind == OperatorKind::kLessEqual;
}

bool Estimator::Comparison::is_above() const {
    return kind == OperatorKind::kGreater || kind == OperatorKind::kGreaterEqual;
}

std::optional<Estimator::Comparison> Estimator::comparison_of(const Expr& condition) const {
    if (condition.kind != ExprKind::kFunction || !condition.call().op ||
        condition.children.size() != 2)
        return std::nullopt;
    const Expr *left = &strip_relabels(*condition.children[0]),
               *right = &strip_relabels(*condition.children[1]);
    const OperatorKind kind = condition.call().op->kind;
    if (left->kind != ExprKind::kColumn && right->kind == ExprKind::kColumn)
        return Comparison{right, mirrored(kind), left, facts(*right), nullptr};
    return Comparison{left, kind, right, facts(*left), facts(*right)};
}

double Estimator::equal_selectivity(const ColumnFacts* column, const Expr& other) const {
    if (!column) return kDefaultEqual;
    if (column->unique) return 1.0 / std::max(1.0, column->table_rows);
    const ColumnStatistics* statistics = column->statistics;
    if (!statistics) return std::max(kDefaultEqual, 1.0 / std::max(1.0, column->table_rows));
    double common_total = 0;
    const TypeInfo* info = nullptr;
    for (std::size_t i = 0; i < statistics->common_values.size(); ++i) {
        common_total += statistics->common_frequencies[i];
        if (!other.is_constant() || other.value().is_null()) continue;
        const Value& common = statistics->common_values[i];
        if (common.type().oid != other.value().type().oid) continue;
        info = &type_info(common.type().oid);
        if (info->compare && info->compare(common.datum(), other.value().datum()) == 0)
            return statistics->common_frequencies[i];
    }
    double rest =
        std::max(1.0, statistics->distinct - static_cast<double>(statistics->common_values.size()));
    if (other.is_constant()) return clamp((1 - common_total - statistics->null_fraction) / rest);
    return clamp((1 - statistics->null_fraction) / std::max(1.0, statistics->distinct));
}

/// Nothing: the statistics do not say.
std::optional<double> Estimator::bound_selectivity(const Comparison& bound) const {
    if (!bound.column || !bound.column->statistics || !bound.right->is_constant() ||
        bound.right->is_null_constant())
        return std::nullopt;
    const ColumnStatistics& statistics = *bound.column->statistics;
    const std::optional<double> below =
        share_below(statistics, bound.right->value(),
                    bound.kind == OperatorKind::kLessEqual || bound.kind == OperatorKind::kGreater);
    if (!below) return std::nullopt;
    return clamp(bound.is_below() ? *below : 1 - statistics.null_fraction - *below);
}

/// Of two bounds of one column, one at each end.
double Estimator::range_selectivity(const Comparison& one, const Comparison& other) const {
    const std::optional<double> first = bound_selectivity(one), second = bound_selectivity(other);
    if (!first || !second) return kDefaultRange;
    return std::max(*first + *second - 1 + one.column->statistics->null_fraction,
                    1 / one.column->table_rows);
}

/// Of equalities between the columns of two scans, each scan on its side. A side has no more
/// combinations of values than rows, and the other one is taken to refer to a unique key.
double Estimator::key_selectivity(std::span<const Comparison> equalities) const {
    double most = 1, most_of_key = 0;
    for (const bool is_left : {true, false}) {
        std::set<std::int16_t> numbers;
        double combinations = 1;
        for (const Comparison& equality : equalities) {
            const ColumnFacts& column = *(is_left ? equality.column : equality.other);
            numbers.insert(column.number);
            combinations *= distinct(is_left ? *equality.left : *equality.right, column.table_rows);
        }
        const ColumnFacts& side = *(is_left ? equalities[0].column : equalities[0].other);
        most = std::max(most, std::min(combinations, side.table_rows));
        if (includes_unique_key(*side.table, numbers))
            most_of_key = std::max(most_of_key, side.table_rows);
    }
    return 1 / (most_of_key > 0 ? most_of_key : most);
}

std::optional<double> Estimator::term_selectivity(const Expr& condition) const {
    if (condition.kind != ExprKind::kFunction || condition.children.size() != 2) return {};
    const OperatorSpec* op = condition.call().op;
    if (!op || op->kind == OperatorSpec::Kind::kEqual) return {};
    for (std::size_t side = 0; side < 2; ++side) {
        const Expr& operand = *condition.children[1 - side];
        const ColumnFacts* column = facts(*condition.children[side]);
        if (column && column->terms && operand.is_constant())
            return column->terms->share(op->oid, side, operand.value());
    }
    return {};
}

double Estimator::call_selectivity(const Expr& call) const {
    if (const std::optional<double> share = term_selectivity(call)) return *share;
    const std::optional<Comparison> found = comparison_of(call);
    if (!found) return kDefaultOther;
    const auto& [left, kind, right, column, other] = *found;
    switch (kind) {
        case OperatorKind::kEqual:
            if (right->kind != ExprKind::kColumn) return equal_selectivity(column, *right);
            return 1.0 / std::max(column ? distinct(*left, column->table_rows) : 200,
                                  other ? distinct(*right, other->table_rows) : 200);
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
            break;
    }
    return kDefaultOther;
}

double Estimator::selectivity(const Expr& condition) const {
    switch (condition.kind) {
        case ExprKind::kConstant:
            return !condition.value().is_null() && condition.value().as<bool>() ? 1 : 0;
        case ExprKind::kAnd:
            return selectivity(condition.children);
        case ExprKind::kOr: {
            double none = 1;
            for (const ExprPtr& child : condition.children) none *= 1 - selectivity(*child);
            return 1 - none;
        }
        case ExprKind::kNot:
            return 1 - selectivity(*condition.children.front());
        case ExprKind::kFunction:
            return call_selectivity(condition);
        case ExprKind::kIsNull:
        case ExprKind::kIsNotNull: {
            const ColumnFacts* column = facts(*condition.children.front());
            double nulls = column && column->statistics ? column->statistics->null_fraction : 0.005;
            return condition.kind == ExprKind::kIsNull ? nulls : 1 - nulls;
        }
        case ExprKind::kAnyAll: {
            const auto& call = condition.get<AnyAllCall>();
            const Expr& array = *condition.children[1];
            double elements =
                array.kind == ExprKind::kArray ? static_cast<double>(array.children.size()) : 10;
            const Expr& left = *condition.children[0];
            bool equal = call.op && call.op->kind == OperatorSpec::Kind::kEqual && !call.all;
            return equal ? clamp(elements *
                                 equal_selectivity(facts(left), *make_column(0, left.type)))
                         : 0.5;
        }
        case ExprKind::kSubquery:
            return 0.5;
        default:
            return condition.type.oid == type_oid::kBool ? 0.5 : kDefaultOther;
    }
}

double Estimator::selectivity(const std::vector<ExprPtr>& conditions) const {
    std::vector<const Expr*> all;
    for (const ExprPtr& condition : conditions) all.push_back(condition.get());
    double product = 1;
    for (double share : selectivities(all)) product *= share;
    return product;
}

std::vector<double> Estimator::selectivities(std::span<const Expr* const> conditions) const {
    std::vector<double> shares;
    std::map<ColumnId, std::pair<std::size_t, Comparison>> open_ranges;
    std::map<std::pair<ColumnId, ColumnId>, std::pair<std::size_t, std::vector<Comparison>>> keys;
    for (const Expr* condition : conditions) {
        const std::size_t at = shares.size();
        shares.push_back(selectivity(*condition));
        std::optional<Comparison> found = comparison_of(*condition);
        if (!found || !found->column || conditions.size() == 1) continue;
        if (!found->other && (found->is_below() || found->is_above())) {
            const auto range = open_ranges.try_emplace(found->left->column(), at, *found).first;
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
    return shares;
}

}  // namespace aerolith
