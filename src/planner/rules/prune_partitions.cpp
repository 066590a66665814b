#include "planner/rules/prune_partitions.h"

#include "functions/misc/hash_partition.h"
#include "functions/registry.h"
#include "functions/text/collation_list.h"
#include "planner/logical/comparisons.h"
#include "planner/logical/filtered_scan.h"
#include "planner/logical/make.h"
#include "planner/rules/rule.h"
#include "types/array/array.h"
#include "types/range/user_order.h"
#include "types/type_info.h"

/// Prunes a partition when the conditions on its scan contradict its bound. The value that a condition compares the key
/// with is substituted for the key in the bound, which yields a gate:
///   bound: k >= 10 AND k < 20     condition: k = $1     gate: $1 >= 10 AND $1 < 20
/// A gate that folds to false removes the partition from the plan; any other is evaluated before each scan. Parts that
/// cannot be decided count as true, so NOT is applied only to parts that were decided exactly.
namespace aerolith {
namespace {

using Order = OperatorSpec::Kind;

ExprPtr truth(bool value) {
    return make_constant(Value::boolean(value));
}

bool is_below(Order order) {
    return order == Order::kLess || order == Order::kLessEqual;
}

bool is_above(Order order) {
    return order == Order::kGreater || order == Order::kGreaterEqual;
}

/// `key op value`, where the value is the same for all rows.
struct Comparison {
    const Expr* key = nullptr;
    const OperatorSpec* op = nullptr;
    const Expr* value = nullptr;

    static std::optional<Comparison> of(const Expr& expr, std::span<const ScanColumn> columns) {
        const OperatorSpec* op = called_operator(expr);
        if (!op || expr.children.size() != 2 || contains_user_order(expr.children[0]->type.oid) ||
            !(op->kind == Order::kEqual || is_below(op->kind) || is_above(op->kind)))
            return std::nullopt;
        const Expr &left = *expr.children[0], &right = *expr.children[1];
        if (usable_bound(columns, right)) return Comparison{&left, op, &right};
        op = Registry::instance().find_operator(op->commutator);
        return op && usable_bound(columns, left) ? std::optional(Comparison{&right, op, &left})
                                                 : std::nullopt;
    }
    /// Returns whether the comparison restricts `expr`, compared as the type of `expr`.
    bool is_about(const Expr& expr) const {
        return same_expr(*key, expr) || (key->type.oid == expr.type.oid &&
                                         same_expr(strip_relabels(*key), strip_relabels(expr)));
    }
};

/// Rewrites `key = ANY (listed values)` as an OR of equalities.
void expand_any(ExprPtr& expr) {
    if (expr->kind != ExprKind::kAnyAll) return;
    const AnyAllCall any = expr->get<AnyAllCall>();
    const Expr& array = *expr->children[1];
    if (any.all || !any.op || any.op->kind != Order::kEqual ||
        !Registry::instance().scalar(any.op->function))
        return;
    const Type element{type_info(array.type.oid).element};
    std::vector<ExprPtr> values;
    if (array.kind == ExprKind::kArray && !array.children.empty() &&
        array.children[0]->type.oid == element.oid) {
        values = clone_all(array.children);
    } else if (array.is_non_null_constant()) {
        const ArrayView view(array.value().as<std::string_view>());
        for (ArrayView::Cursor at = view.elements(); at.next();)
            if (!at.is_null())
                values.push_back(make_constant(
                    Value::from(element, type_info(element.oid).physical, at.datum())));
    }
    constexpr std::size_t kMax = 256;
    if (values.empty() || values.size() > kMax) return;
    for (ExprPtr& value : values)
        value = make_comparison(*any.op, expr->children[0]->clone(), std::move(value));
    expr = make_expr(ExprKind::kOr, {type_oid::kBool}, std::move(values));
}

/// Evaluates a partition bound under a conjunction of conditions.
class PartitionTest {
  public:
    PartitionTest(std::span<const ExprPtr> conditions, std::span<const ScanColumn> columns)
        : columns_(columns) {
        for (const ExprPtr& condition : conditions) {
            if (const auto known = Comparison::of(*condition, columns)) known_.push_back(*known);
            if (condition->kind == ExprKind::kIsNull) null_.push_back(condition->children[0].get());
        }
    }

    /// Returns an expression that is true unless the bound is false for all rows that satisfy the conditions.
    ExprPtr gate(const Expr& bound) {
        switch (bound.kind) {
            case ExprKind::kAnd:
            case ExprKind::kOr: {
                std::vector<ExprPtr> parts;
                parts.reserve(bound.children.size());
                for (const ExprPtr& part : bound.children) parts.push_back(gate(*part));
                return make_expr(bound.kind, bound.type, std::move(parts));
            }
            case ExprKind::kNot: {
                is_exact_ = true;
                std::vector<ExprPtr> inner = expr_list(gate(*bound.children[0]));
                return is_exact_ ? make_expr(bound.kind, bound.type, std::move(inner)) : unknown();
            }
            case ExprKind::kIsNull:
            case ExprKind::kIsNotNull:
                return null_test(strip_relabels(*bound.children[0]),
                                 bound.kind == ExprKind::kIsNull);
            default:
                if (const auto comparison = Comparison::of(bound, columns_))
                    return compare(*comparison);
                return is_call_of(bound, kInHashPartition) ? hash_test(bound) : unknown();
        }
    }

  private:
    ExprPtr unknown() {
        is_exact_ = false;
        return truth(true);
    }

    bool is_null(const Expr& key) const {
        return std::ranges::any_of(null_, [&](const Expr* each) { return same_expr(*each, key); });
    }

    ExprPtr null_test(const Expr& key, bool wants_null) {
        if (type_info(key.type.oid).category == 'C')
            return unknown();  // for a composite, it tests the fields
        if (is_null(key)) return truth(wants_null);
        const bool is_compared = std::ranges::any_of(known_, [&](const Comparison& known) {
            return same_expr(strip_relabels(*known.key), key);
        });
        return is_compared ? truth(!wants_null) : unknown();
    }

    /// Returns the comparison of the known value with the bound's value, or null if no operator takes these types.
    static ExprPtr between_values(const Comparison& known, std::string_view name,
                                  const Comparison& bound) {
        const OperatorSpec* op =
            Registry::instance().find_operator(name, known.op->right, bound.op->right);
        return op ? make_comparison(*op, known.value->clone(), bound.value->clone()) : nullptr;
    }

    /// Under a locale, a range bound compares the sort key of the partition key, but an equality compares the key itself.
    static ExprPtr compare_sort_key(const Comparison& known, const Comparison& bound) {
        const Expr& sort_key = *bound.key;
        if (known.op->kind != Order::kEqual || !is_call_of(sort_key, collation_function::kKey) ||
            !known.is_about(*sort_key.children[0]) || known.op->right != bound.op->left)
            return nullptr;
        ExprPtr value = sort_key.clone();
        value->children[0] = known.value->clone();
        return make_comparison(*bound.op, std::move(value), bound.value->clone());
    }

    ExprPtr compare(const Comparison& bound) {
        if (is_null(strip_relabels(*bound.key))) return truth(false);
        const Order order = bound.op->kind;
        std::vector<ExprPtr> gates;
        for (const Comparison& known : known_) {
            if (ExprPtr gate = compare_sort_key(known, bound)) return gate;
            if (!known.is_about(*bound.key)) continue;
            const Order given = known.op->kind;
            const bool may_touch = given != Order::kLess && given != Order::kGreater &&
                                   order != Order::kLess && order != Order::kGreater;
            ExprPtr gate;
            if (given == Order::kEqual && (gate = between_values(known, bound.op->name, bound)))
                return gate;
            if (is_below(given) && !is_below(order))
                gate = between_values(known, may_touch ? ">=" : ">", bound);
            if (is_above(given) && !is_above(order))
                gate = between_values(known, may_touch ? "<=" : "<", bound);
            if (gate) gates.push_back(std::move(gate));
        }
        is_exact_ = false;
        return conjunction(std::move(gates));
    }

    ExprPtr hash_test(const Expr& bound) {
        ExprPtr gate = bound.clone();
        for (ExprPtr& key : std::span(gate->children).subspan(3)) {
            const Oid type = key->type.oid;
            const auto equal = std::ranges::find_if(known_, [&](const Comparison& known) {
                const Oid other = known.value->type.oid;
                return known.op->kind == Order::kEqual &&
                       same_expr(strip_relabels(*known.key), *key) &&
                       (other == type || (is_integer_type(type) && is_integer_type(other)) ||
                        (type == type_oid::kVarchar && other == type_oid::kText));
            });
            if (equal == known_.end()) return unknown();
            key = equal->value->clone();
        }
        return gate;
    }

    const std::span<const ScanColumn> columns_;
    std::vector<Comparison> known_;
    std::vector<const Expr*> null_;
    bool is_exact_ = true;  // all gates built since this was set are true only if the bound is
};

ExprPtr gate_of(const Expr& bound, std::span<const ExprPtr> conditions,
                std::span<const ScanColumn> columns) {
    std::vector<ExprPtr> gates;
    gates.push_back(PartitionTest(conditions, columns).gate(bound));
    for (const ExprPtr& condition : conditions) {
        if (condition->kind != ExprKind::kOr) continue;
        std::vector<ExprPtr> arms;
        for (const ExprPtr& arm : condition->children)
            arms.push_back(gate_of(bound,
                                   arm->kind == ExprKind::kAnd
                                       ? std::span<const ExprPtr>(arm->children)
                                       : std::span(&arm, 1),
                                   columns));
        gates.push_back(make_expr(ExprKind::kOr, {type_oid::kBool}, std::move(arms)));
    }
    return conjunction(std::move(gates));
}

/// Returns true if the operator produces no rows and has no side effects.
bool prune(LogicalOp& op, EvalContext& eval) {
    if (op.kind == LogicalKind::kFilter && below_filters(op).kind == LogicalKind::kScan) {
        const auto& scan = below_filters(op).as<LogicalScan>();
        if (!scan.partition_condition) return false;
        // The value of a subquery is known only when the scan's gate runs.
        ConditionList conditions = filter_conditions(op).all;
        std::erase_if(conditions, [](const Expr* condition) {
            return condition->kind != ExprKind::kOr &&
                   contains_kind(*condition, ExprKind::kSubquery);
        });
        const ExprPtr gate = partition_gate(scan, conditions, eval);
        return gate->is_constant() && (gate->is_null_constant() || !gate->value().as<bool>());
    }
    std::vector<bool> is_void;
    is_void.reserve(op.children.size());
    for (LogicalPtr& child : op.children) is_void.push_back(prune(*child, eval));
    switch (op.kind) {
        case LogicalKind::kFilter:
        case LogicalKind::kProject:
        case LogicalKind::kUpdate:  // of a partition, which has no statement triggers
        case LogicalKind::kDelete:
            return is_void[0];
        case LogicalKind::kJoin: {
            const JoinKind join = op.as<LogicalJoin>().join;
            return is_void[0] && join != JoinKind::kRight && join != JoinKind::kFull;
        }
        case LogicalKind::kSetOperation: {
            auto& append = op.as<LogicalSetOperation>();
            for (auto arm = std::ssize(is_void); append.is_append() && arm-- > 0;) {
                if (!is_void.begin()[arm] || append.children.size() == 1) continue;
                append.children.erase(append.children.begin() + arm);
                append.inputs.erase(append.inputs.begin() + arm);
            }
            return false;
        }
        default:
            return false;
    }
}

}  // namespace

ExprPtr partition_gate(const LogicalScan& scan, const ConditionList& conditions,
                       EvalContext& eval) {
    const auto prepared = [&](const Expr& expr) {
        ExprPtr copy = expr.clone();
        fold_expression(copy, eval);
        rewrite(copy, expand_any);
        return copy;
    };
    std::set<ColumnId> keys = columns_read_by(*scan.partition_condition);
    std::vector<ExprPtr> on_keys;
    for (const Expr* condition : conditions) {
        if (reads_any_of(*condition, keys)) on_keys.push_back(prepared(*condition));
    }
    if (on_keys.empty()) return truth(true);
    // The scan may have dropped a key column that is never read.
    std::vector<ScanColumn> columns = scan.columns;
    for (const ColumnId id : keys) columns.push_back({.id = id});
    ExprPtr gate = gate_of(*prepared(*scan.partition_condition), on_keys, columns);
    fold_expression(gate, eval);
    return gate;
}

void prune_partitions(LogicalPtr& root, RuleContext& context) {
    prune(*root, context.eval);
}

}  // namespace aerolith
