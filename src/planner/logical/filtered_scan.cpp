#include "planner/logical/filtered_scan.h"

#include "functions/text/collation_list.h"
#include "planner/logical/pattern_prefix.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// An inverted index answers the equality of arrays by their elements.
bool compares_whole_values(const OperatorSpec* op, const Expr& left) {
    using enum OperatorSpec::Kind;
    constexpr std::array kComparisons{kEqual,     kNotEqual, kLess,
                                      kLessEqual, kGreater,  kGreaterEqual};
    return op && std::ranges::count(kComparisons, op->kind) > 0 &&
           type_info(left.type.oid).category != 'A';
}

/// LIKE 'abc%' is equivalent to a range.
bool is_prefix_like(const Expr& call) {
    if (!call.call().op || call.call().op->name != "~~") return false;
    const std::string prefix = pattern_prefix(call);
    return !prefix.empty() && call.children[1]->value().as<std::string_view>() == prefix + '%';
}

bool is_plain_comparison_node(const Expr& node) {
    // Integer widening, the operators of text_pattern_ops, starts_with() and collation keys
    constexpr std::array<Oid, 10> kFunctions{313,
                                             481,
                                             754,
                                             2160,
                                             2161,
                                             2163,
                                             2164,
                                             3696,
                                             collation_function::kKey,
                                             collation_function::kComparisonKey};
    using enum ExprKind;
    if (node.kind == kFunction)
        return compares_whole_values(node.call().op, *node.children[0]) || is_prefix_like(node) ||
               std::ranges::count(kFunctions, node.call().function->spec->oid) > 0;
    if (node.kind == kAnyAll)
        return compares_whole_values(node.get<AnyAllCall>().op, *node.children[0]);
    constexpr std::array kKinds{kColumn,    kRelabel,     kAnd,      kOr,   kNot,     kIsNull,
                                kIsNotNull, kBooleanTest, kDistinct, kCase, kCoalesce};
    return std::ranges::count(kKinds, node.kind) > 0;
}

}  // namespace

const LogicalOp& below_filters(const LogicalOp& op) {
    const LogicalOp* below = op.kind == LogicalKind::kFilter ? &op.child() : &op;
    while (is_barrier_filter(*below)) below = &below->child();
    return *below;
}

FilterConditions filter_conditions(const LogicalOp& op) {
    if (op.kind != LogicalKind::kFilter) return {};
    FilterConditions found =
        is_barrier_filter(op.child()) ? filter_conditions(op.child()) : FilterConditions();
    for (const ExprPtr& condition : op.as<LogicalFilter>().conditions)
        found.all.push_back(condition.get());
    if (is_barrier_filter(op) && !found.barrier_size) found.barrier_size = found.all.size();
    return found;
}

bool is_plain_comparison(const Expr& condition, const std::set<ColumnId>& columns) {
    if (!reads_any_of(condition, columns)) return true;
    return is_plain_comparison_node(condition) &&
           std::ranges::all_of(condition.children, [&](const ExprPtr& child) {
               return is_plain_comparison(*child, columns);
           });
}

}  // namespace aerolith
