#include "planner/logical/make.h"
#include "planner/rules/rule.h"
#include "types/array/array.h"

/// Turns a long OR of equalities into a list, which is hashed or searches an index once:
///   a = 1 OR a = 2 OR ... OR b = 3   becomes   a = ANY (ARRAY[1, 2, ...]) OR b = 3
/// This also holds with NULLs. A volatile operand is not merged, because each arm evaluates it separately:
///   SELECT * FROM t WHERE nextval('s') = 2 OR nextval('s') = 1 OR ...
namespace aerolith {
namespace {

/// Fewer arms cost little, and can match the predicate of a partial index one by one.
constexpr std::size_t kMinArms = 8;

/// The arms that compare one operand with values of one type.
struct EqualityList {
    std::vector<std::size_t> arms;
    const Expr* first;
};

bool is_mergeable(const Expr& arm) {
    if (!is_equality_call(arm) || arm.call().function->routine || arm.children.size() != 2)
        return false;
    const Expr& value = *arm.children[1];
    const TypeInfo& type = type_info(value.type.oid);
    return (value.is_constant() || value.kind == ExprKind::kParameter) && type.kind == 'b' &&
           type.array != kInvalidOid && is_repeatable(*arm.children[0]) &&
           !contains_kind(arm, ExprKind::kSubquery);
}

std::vector<EqualityList> find_lists(const std::vector<ExprPtr>& arms) {
    constexpr std::size_t kMaxLists = 32;  // keeps the search linear
    std::vector<EqualityList> lists;
    for (std::size_t i = 0; i < arms.size(); ++i) {
        const Expr& arm = *arms[i];
        if (!is_mergeable(arm)) continue;
        const auto list = std::ranges::find_if(lists, [&](const EqualityList& known) {
            return known.first->call().function == arm.call().function &&
                   known.first->children[1]->type.oid == arm.children[1]->type.oid &&
                   same_expr(*known.first->children[0], *arm.children[0]);
        });
        if (list != lists.end())
            list->arms.push_back(i);
        else if (lists.size() < kMaxLists)
            lists.push_back({{i}, &arm});
    }
    return lists;
}

ExprPtr make_array_of(std::vector<ExprPtr> elements) {
    const Oid element = elements[0]->type.oid;
    const Type type{type_info(element).array};
    if (!std::ranges::all_of(elements, &Expr::is_constant))
        return make_expr(ExprKind::kArray, type, std::move(elements));
    ArrayBuilder array(element);
    for (const ExprPtr& each : elements) array.add_value(each->value());
    return make_constant(array.to_value(type));
}

void merge(ExprPtr& condition) {
    std::vector<ExprPtr>& arms = condition->children;
    if (condition->kind != ExprKind::kOr || arms.size() < kMinArms) return;
    for (const EqualityList& list : find_lists(arms)) {
        if (list.arms.size() < kMinArms) continue;
        const AnyAllCall call{list.first->call().function, list.first->call().op};
        ExprPtr operand = list.first->children[0]->clone();
        std::vector<ExprPtr> values;
        for (const std::size_t arm : list.arms)
            values.push_back(std::move(std::exchange(arms[arm], nullptr)->children[1]));
        arms[list.arms[0]] =
            make_expr(ExprKind::kAnyAll, condition->type,
                      expr_list(std::move(operand), make_array_of(std::move(values))),
                      condition->location, call);
    }
    std::erase(arms, nullptr);
    if (arms.size() == 1) condition = ExprPtr(std::move(arms[0]));
}

}  // namespace

void merge_equalities(LogicalPtr& root, RuleContext& context) {
    for (LogicalPtr& child : root->children) merge_equalities(child, context);
    if (root->kind == LogicalKind::kFilter || root->kind == LogicalKind::kJoin)
        for_each_expr(*root, [](ExprPtr& condition) { rewrite(condition, merge); });
}

}  // namespace aerolith
