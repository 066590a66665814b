#include "planner/physical/implication.h"

#include "planner/logical/comparisons.h"
#include "types/range/user_order.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

using Relation = OperatorSpec::Kind;

/// `operand <kind> value`, for any or for all of the values.
struct ConstantTest {
    const Expr* operand = nullptr;
    Relation kind = Relation::kOther;
    std::vector<Value> values;
    bool for_all = false;
};

std::optional<ConstantTest> constant_test(const Expr& expr) {
    const bool is_list = expr.kind == ExprKind::kAnyAll;
    if ((!is_list && expr.kind != ExprKind::kFunction) || expr.children.size() != 2) return {};
    const OperatorSpec* op = is_list ? expr.get<AnyAllCall>().op : expr.call().op;
    if (!op || op->kind < Relation::kEqual || op->kind > Relation::kGreaterEqual) return {};
    const Expr &left = *expr.children[0], &right = *expr.children[1];
    if (is_list) {
        bool has_null = false;
        std::optional<std::vector<Value>> values = constant_elements(right, &has_null);
        if (!values || values->empty() || has_null) return {};
        return ConstantTest{&left, op->kind, *std::move(values), expr.get<AnyAllCall>().all};
    }
    if (right.is_non_null_constant()) return ConstantTest{&left, op->kind, {right.value()}};
    if (left.is_non_null_constant())
        return ConstantTest{&right, mirrored(op->kind), {left.value()}};
    return {};
}

std::int64_t integer_value(const Value& value) {
    return widened_integer(value.datum(), physical_of_type(value.type().oid));
}

/// Returns nullopt if the values have no common order.
std::optional<int> compare_values(const Value& left, const Value& right, Type operand) {
    if (is_integer_type(left.type().oid) && is_integer_type(right.type().oid))
        return (integer_value(left) > integer_value(right)) -
               (integer_value(left) < integer_value(right));
    const auto compare = type_info(operand.oid).compare;
    const auto is_own = [&](const Value& value) {
        return value.type().oid == operand.oid ||
               (operand.oid == type_oid::kText && value.type().oid == type_oid::kVarchar);
    };
    if (!compare || contains_user_order(operand.oid) || !is_own(left) || !is_own(right))
        return std::nullopt;
    return compare(left.datum(), right.datum());
}

/// Returns whether `x <given> a` implies `x <wanted> b`, where `order` compares a with b.
bool relation_implies(Relation given, Relation wanted, int order) {
    using enum OperatorSpec::Kind;
    const bool is_at_most = given == kEqual || given == kLessEqual;
    const bool is_at_least = given == kEqual || given == kGreaterEqual;
    const bool is_below = (is_at_most && order < 0) || (given == kLess && order <= 0);
    const bool is_above = (is_at_least && order > 0) || (given == kGreater && order >= 0);
    switch (wanted) {
        case kEqual:
            return given == kEqual && order == 0;
        case kNotEqual:
            return is_below || is_above || (given == kNotEqual && order == 0);
        case kLess:
            return is_below;
        case kLessEqual:
            return is_below || (is_at_most && order == 0);
        case kGreater:
            return is_above;
        default:
            return is_above || (is_at_least && order == 0);
    }
}

constexpr std::size_t kMaxPairs = 10000;

bool test_implies(const ConstantTest& given, const ConstantTest& wanted) {
    if (!same_expr(*given.operand, *wanted.operand) ||
        given.values.size() * wanted.values.size() > kMaxPairs)
        return false;
    const auto pair_implies = [&](const Value& a, const Value& b) {
        const std::optional<int> order = compare_values(a, b, given.operand->type);
        return order && relation_implies(given.kind, wanted.kind, *order);
    };
    const auto is_wanted = [&](const auto& is_implied) {
        return wanted.for_all ? std::ranges::all_of(wanted.values, is_implied)
                              : std::ranges::any_of(wanted.values, is_implied);
    };
    if (given.for_all)
        return is_wanted([&](const Value& b) {
            return std::ranges::any_of(given.values, [&](auto& a) { return pair_implies(a, b); });
        });
    return std::ranges::all_of(given.values, [&](const Value& a) {
        return is_wanted([&](const Value& b) { return pair_implies(a, b); });
    });
}

/// Returns whether each value of a condition such as `x = ANY (...)` implies one of the arms of an OR.
bool list_implies_arm(const Expr& condition, const std::vector<ExprPtr>& arms) {
    const std::optional<ConstantTest> list = constant_test(condition);
    if (!list || list->for_all || list->values.size() * arms.size() > kMaxPairs) return false;
    return std::ranges::all_of(list->values, [&](const Value& value) {
        return std::ranges::any_of(arms, [&](const ExprPtr& arm) {
            const std::optional<ConstantTest> wanted = constant_test(*arm);
            return wanted && test_implies({list->operand, list->kind, {value}}, *wanted);
        });
    });
}

/// Returns whether the condition cannot hold if `operand` is NULL.
bool excludes_null(const Expr& condition, const Expr& operand) {
    const auto is_operand = [&](const ExprPtr& child) {
        return same_expr(strip_relabels(*child), strip_relabels(operand));
    };
    if (type_info(operand.type.oid).category == 'C') return false;
    if (condition.kind == ExprKind::kAnyAll) {
        const auto& call = condition.get<AnyAllCall>();
        return !call.all && call.comparison->spec->nulls == Nulls::kReturnNull &&
               is_operand(condition.children[0]);
    }
    return condition.kind == ExprKind::kFunction &&
           condition.call().function->spec->nulls == Nulls::kReturnNull &&
           std::ranges::any_of(condition.children, is_operand);
}

/// Returns `x` for `x IS TRUE`, which accepts the same rows.
const Expr& without_truth_test(const Expr& condition) {
    const bool is_test = condition.kind == ExprKind::kBooleanTest &&
                         condition.get<BooleanTestKind>() == BooleanTestKind::kTrue;
    // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): the plan owns the argument
    return is_test ? *condition.children[0] : condition;
}

/// Returns `x` for `NOT x` and `x IS FALSE`, or null.
const Expr* negated_operand(const Expr& condition) {
    const bool negates = condition.kind == ExprKind::kNot ||
                         (condition.kind == ExprKind::kBooleanTest &&
                          condition.get<BooleanTestKind>() == BooleanTestKind::kFalse);
    return negates ? condition.children[0].get() : nullptr;
}

bool condition_implies(const Expr& condition, const Expr& predicate) {
    if (same_expr(without_truth_test(condition), without_truth_test(predicate))) return true;
    const auto part_implies = [&](const ExprPtr& part) {
        return condition_implies(*part, predicate);
    };
    if (condition.kind == ExprKind::kOr)
        return std::ranges::all_of(condition.children, part_implies);
    if (predicate.kind == ExprKind::kOr || predicate.kind == ExprKind::kAnd)
        return implies({&condition}, predicate);
    if (condition.kind == ExprKind::kAnd)
        return std::ranges::any_of(condition.children, part_implies);
    if (const Expr* one = negated_operand(condition), *other = negated_operand(predicate);
        one && other)
        return same_expr(*one, *other);
    if (predicate.kind == ExprKind::kIsNotNull)
        return excludes_null(condition, *predicate.children[0]);
    const std::optional<ConstantTest> wanted = constant_test(predicate);
    const std::optional<ConstantTest> given = wanted ? constant_test(condition) : std::nullopt;
    return given && test_implies(*given, *wanted);
}

}  // namespace

bool implies(const ConditionList& conditions, const Expr& predicate) {
    const auto is_implied = [&](const ExprPtr& part) { return implies(conditions, *part); };
    if (predicate.kind == ExprKind::kAnd)
        return std::ranges::all_of(predicate.children, is_implied);
    if (predicate.kind == ExprKind::kOr && std::ranges::any_of(predicate.children, is_implied))
        return true;
    return std::ranges::any_of(conditions, [&](const Expr* condition) {
        // The arms of an OR in the predicate were tried above; only a list or an OR can imply more.
        if (predicate.kind == ExprKind::kOr && condition->kind == ExprKind::kAnyAll)
            return list_implies_arm(*condition, predicate.children);
        return (predicate.kind != ExprKind::kOr || condition->kind == ExprKind::kOr) &&
               condition_implies(*condition, predicate);
    });
}

}  // namespace aerolith
