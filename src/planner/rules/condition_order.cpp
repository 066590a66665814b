#include "planner/rules/condition_order.h"

#include "functions/text/collation_list.h"
#include "planner/logical/comparisons.h"
#include "planner/logical/make.h"
#include "planner/logical/operator_order.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

/// The pg_proc OIDs of the functions, other than comparisons, that cannot fail for any arguments.
constexpr Oid kTotalFunctions[] = {
    235,
    311,
    313,
    316,
    481,
    482,
    754,
    1740,
    1742,
    1743,
    1781,
    1782,  // widening numeric casts
    868,
    870,
    871,
    872,
    875,
    876,
    881,
    882,
    884,
    885,
    1258,
    1317,  // string functions
    1318,
    1372,
    1374,
    1375,
    1381,
    2311,
    3062,
    3696,  //
    3214,
    3215,
    3216,
    3478,
    3217,
    3940,  // jsonb field access
    745,
    746,
    1299,
    2647,
    2648,  // current user and time
    collation_function::kLower,
    collation_function::kUpper,
    collation_function::kInitcap,
    collation_function::kComparisonKey,
};

/// A LIKE pattern raises an error if it ends with the escape character.
bool is_valid_pattern(const Expr& pattern) {
    return pattern.is_constant() &&
           (pattern.is_null_constant() || !pattern.value().as<std::string_view>().ends_with('\\'));
}

bool is_comparison(const OperatorSpec* op) {
    return op && op->kind != OperatorSpec::Kind::kOther && op->kind != OperatorSpec::Kind::kLike;
}

/// Comparing records fails when it reaches fields that differ in type or have no ordering.
bool compares_records(const Expr& comparison) {
    return std::ranges::any_of(comparison.children, [](const ExprPtr& operand) {
        const TypeInfo* type = find_type(base_type(operand->type).oid);
        while (type && type->is_array()) type = find_type(base_type({type->element}).oid);
        return type && (type->kind == 'c' || type->oid == type_oid::kRecord ||
                        type->element == type_oid::kRecord);
    });
}

bool call_is_total(const Expr& expr) {
    const FunctionCall& call = expr.call();
    if (call.op && call.op->kind == OperatorSpec::Kind::kLike)
        return is_valid_pattern(*expr.children[1]);
    if (is_comparison(call.op)) return !compares_records(expr);
    return call.function->spec->oid == collation_function::kKey ||
           std::ranges::count(kTotalFunctions, call.function->spec->oid) > 0;
}

bool node_is_total(const Expr& expr) {
    if (may_compare_user_bounds(expr)) return false;
    switch (expr.kind) {
        case ExprKind::kFunction:
            return call_is_total(expr);
        case ExprKind::kInOut:
            return type_info(expr.type.oid).category == 'S';
        case ExprKind::kTypmod:
            return expr.get<bool>() && type_info(expr.type.oid).category == 'S';
        case ExprKind::kAnyAll:
            return is_comparison(expr.get<AnyAllCall>().op) && !compares_records(expr);
        case ExprKind::kArray:  // the dimensions of nested arrays have to match
            return std::ranges::none_of(expr.children, [](const ExprPtr& element) {
                return type_info(element->type.oid).is_array();
            });
        case ExprKind::kSubquery:
            return false;
        default:
            return true;
    }
}

/// Returns whether a node that node_is_total() accepts fails for operands that are crafted to probe hidden rows. No
/// ordinary query has to guard against these errors.
bool fails_if_crafted(const Expr& node) {
    constexpr Oid kConcatenate = 1258, kJsonPath = 4072;
    const auto has_operand_of = [&](std::string_view categories) {
        return std::ranges::any_of(node.children, [&](const ExprPtr& operand) {
            return categories.find(type_info(operand->type.oid).category) != categories.npos;
        });
    };
    // The text of a row or array doubles the quotes in its parts, so a few nested casts exceed the size limit.
    if (node.kind == ExprKind::kInOut) return has_operand_of("ACP");
    if (node.kind == ExprKind::kMinMax) return compares_records(node);
    const OperatorSpec* op = nullptr;
    if (node.kind == ExprKind::kAnyAll) op = node.get<AnyAllCall>().op;
    if (node.kind == ExprKind::kFunction) {
        if (node.call().function->spec->oid == kConcatenate) return true;  // the size limit
        op = node.call().op;
    }
    if (!op) return false;
    // Regular expressions and JSON paths can be invalid, and geometric computations can overflow.
    if (op->kind == OperatorSpec::Kind::kLike) return op->name.find("~~") == op->name.npos;
    return op->right == kJsonPath || has_operand_of("G");
}

bool never_raises(const Expr& node) {
    return node_is_total(node) && !fails_if_crafted(node);
}

/// An element or a shared value may come from a column.
bool reads_columns(const Expr& expr) {
    return !reads_no_columns(expr) || contains_kind(expr, ExprKind::kElement) ||
           contains_kind(expr, ExprKind::kLetValue);
}

/// Returns whether the value of one child decides if another child is evaluated.
bool is_conditional(const Expr& node) {
    return node.kind == ExprKind::kCase || node.kind == ExprKind::kCoalesce ||
           node.kind == ExprKind::kAnd || node.kind == ExprKind::kOr;
}

/// Estimates the evaluation cost by counting calls and conversions, as PostgreSQL does.
double cost_of(const Expr& condition) {
    constexpr double kSubqueryCost = 1000;
    double cost = 0;
    walk(condition, [&](const Expr& node) {
        if (node.kind == ExprKind::kFunction || node.kind == ExprKind::kMinMax) cost += 1;
        if (node.kind == ExprKind::kInOut) cost += 2;
        if (node.kind == ExprKind::kAnyAll) cost += estimated_length(*node.children[1]) / 2;
        if (node.kind == ExprKind::kArrayCast) cost += 5;
        if (node.kind == ExprKind::kSubquery) cost += kSubqueryCost;
    });
    return cost;
}

}  // namespace

bool may_fail(const Expr& condition) {
    return !reads_no_columns(condition) && any_node(condition, [](const Expr& node) {
        // An error in a constant branch still reveals that the row chose this branch.
        const bool fails = is_conditional(node) ? any_node(node, std::not_fn(node_is_total))
                                                : !node_is_total(node);
        return fails && reads_columns(node);
    });
}

bool may_raise(const Expr& condition) {
    return any_node(condition, std::not_fn(never_raises));
}

bool is_harmless_node(const Expr& node) {
    return never_raises(node) &&
           (node.kind != ExprKind::kFunction || !node.call().function->routine) &&
           (node.kind != ExprKind::kAnyAll || !node.get<AnyAllCall>().comparison->routine);
}

bool is_harmless(const Expr& condition) {
    return !any_node(condition, std::not_fn(is_harmless_node)) && !is_volatile(condition);
}

std::vector<std::vector<ExprPtr>> split_disjunction(const Expr& condition) {
    std::vector<std::vector<ExprPtr>> arms;
    if (condition.kind != ExprKind::kOr) split_conjunction(condition.clone(), arms.emplace_back());
    for (std::size_t i = 0; condition.kind == ExprKind::kOr && i < condition.children.size(); ++i)
        std::ranges::move(split_disjunction(*condition.children[i]), std::back_inserter(arms));
    return arms;
}

ExprPtr disjunction(std::vector<std::vector<ExprPtr>> arms) {
    std::vector<ExprPtr> parts;
    for (std::vector<ExprPtr>& arm : arms) {
        ExprPtr part = conjunction(std::move(arm));
        auto is_it = [&](const ExprPtr& other) { return same_expr(*part, *other); };
        constexpr std::size_t kMaxCompared = 32;
        if (parts.size() > kMaxCompared || is_volatile(*part) || std::ranges::none_of(parts, is_it))
            parts.push_back(std::move(part));
    }
    return make_connective(ExprKind::kOr, std::move(parts));
}

std::vector<ExprPtr> in_order(std::vector<PushedCondition> conditions) {
    struct Place {
        int level;
        double cost;
        ExprPtr expr;
    };
    int innermost = 0;
    for (const PushedCondition& condition : conditions)
        innermost = std::max(innermost, condition.level);
    std::vector<Place> places;
    for (PushedCondition& condition : conditions) {
        const bool waits = condition.level < innermost && may_raise(*condition.expr);
        const double cost = conditions.size() > 1 ? cost_of(*condition.expr) : 0;
        places.push_back({waits ? condition.level : innermost, cost, std::move(condition.expr)});
    }
    std::ranges::stable_sort(places, [](const Place& a, const Place& b) {
        return a.level != b.level ? a.level > b.level : a.cost < b.cost;
    });
    std::vector<ExprPtr> ordered;
    ordered.reserve(places.size());
    for (Place& place : places) ordered.push_back(std::move(place.expr));
    return ordered;
}

}  // namespace aerolith
