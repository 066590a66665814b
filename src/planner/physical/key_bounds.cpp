#include "planner/physical/key_bounds.h"

#include "functions/registry.h"
#include "functions/text/collation_list.h"
#include "planner/logical/comparisons.h"
#include "planner/logical/make.h"
#include "planner/logical/pattern_prefix.h"
#include "types/range/user_order.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

using BoundKind = KeyBound::Kind;
using Comparator = OperatorSpec::Kind;

bool is_plain_text(Oid type) {
    return type == type_oid::kText || type == type_oid::kVarchar || type == type_oid::kName;
}

/// Returns whether values of `bound` compare with keys of `column` as the key bytes do. The executor
/// converts integers of other widths.
bool is_comparable(Type column_type, Type bound_type) {
    if (column_type.oid == bound_type.oid) return true;
    const Oid column = base_type(column_type).oid, bound = base_type(bound_type).oid;
    return column == bound || (is_integer_type(column) && is_integer_type(bound)) ||
           (is_plain_text(column) && is_plain_text(bound));
}

/// Returns the expression below casts that keep the order of its values.
const Expr& strip_neutral_casts(const Expr& expr) {
    const Expr* inner = &expr;
    while (inner->kind == ExprKind::kRelabel &&
           is_comparable(inner->type, inner->children[0]->type))
        inner = inner->children[0].get();
    return *inner;
}

/// Returns the expression below a cast to a wider integer, such as a UNION adds to one of its inputs.
const Expr& strip_integer_widening(const Expr& expr) {
    constexpr Oid kInt2ToInt4 = 313, kInt4ToInt8 = 481, kInt2ToInt8 = 754;
    return is_call_of(expr, kInt2ToInt4) || is_call_of(expr, kInt4ToInt8) ||
                   is_call_of(expr, kInt2ToInt8)
               ? strip_neutral_casts(*expr.children[0])
               : expr;
}

/// Returns kOther unless the expression is a binary operator that an ordered index can serve.
Comparator comparator_of(const Expr& expr) {
    if (!called_operator(expr) || expr.children.size() != 2) return Comparator::kOther;
    // The operators of text_pattern_ops compare bytes, as our text keys do.
    switch (expr.call().op->oid) {
        case 2314:
            return Comparator::kLess;
        case 2315:
            return Comparator::kLessEqual;
        case 2317:
            return Comparator::kGreaterEqual;
        case 2318:
            return Comparator::kGreater;
        default:
            return expr.call().op->kind;
    }
}

bool is_low_bound(Comparator kind) {
    return kind == Comparator::kGreater || kind == Comparator::kGreaterEqual;
}

bool is_high_bound(Comparator kind) {
    return kind == Comparator::kLess || kind == Comparator::kLessEqual;
}

/// If `expr` computes a collation key by `function`, returns its argument, and otherwise null. An empty `collation`
/// matches any.
const Expr* collated_text(const Expr& expr, std::string_view collation,
                          Oid function = collation_function::kKey) {
    const bool is_sort_key =
        is_call_of(expr, function) && expr.children[1]->is_non_null_constant() &&
        (collation.empty() || expr.children[1]->value().as<std::string_view>() == collation);
    return is_sort_key ? expr.children[0].get() : nullptr;
}

/// Returns an expression for the string that `sort_key` is the sort key of. Constant folding may have turned the sort
/// key into a constant, from which the executor recovers the string.
ExprPtr text_of_sort_key(const Expr& sort_key) {
    return make_function_call({Registry::instance().scalar(collation_function::kOfKey)},
                              sort_key.type, expr_list(sort_key.clone()));
}

/// Returns the value that the executor encodes as the key bound, for a comparison of this kind.
ExprPtr bound_value(const Expr& value, Comparator kind, const KeyColumn& key) {
    return key.collation.empty() || kind == Comparator::kEqual ? value.clone()
                                                               : text_of_sort_key(value);
}

/// `key <kind> value`, whichever side the key was written on.
struct KeyComparison {
    Comparator kind = Comparator::kOther;
    const Expr* value = nullptr;
};

KeyComparison key_comparison(std::span<const ScanColumn> columns, const Expr& condition,
                             const KeyColumn& key) {
    const Comparator kind = comparator_of(condition);
    if (kind != Comparator::kEqual && !is_low_bound(kind) && !is_high_bound(kind)) return {};
    for (std::size_t side = 0; side < 2; ++side) {
        const Expr& value = *condition.children[1 - side];
        const Expr& keyed = *condition.children[side];
        if ((kind == Comparator::kEqual ? is_key(columns, keyed, key)
                                        : is_order_of(columns, keyed, key)) &&
            usable_bound(columns, value))
            return {side == 0 ? kind : mirrored(kind), &value};
    }
    return {};
}

class BoundCollector {
  public:
    BoundCollector(std::span<const ScanColumn> columns, const KeyColumn& key)
        : columns_(columns), key_(key) {}

    void add(const Expr& condition, std::size_t position) {
        position_ = position;
        switch (condition.kind) {
            case ExprKind::kIsNull:
            case ExprKind::kIsNotNull:
                return add_null_test(condition);
            case ExprKind::kAnyAll:
                return add_list(condition);
            case ExprKind::kNot:
                return add_truth(*condition.children[0], false);
            case ExprKind::kBooleanTest:
                if (const auto test = condition.get<BooleanTestKind>();
                    test == BooleanTestKind::kTrue || test == BooleanTestKind::kFalse)
                    add_truth(*condition.children[0], test == BooleanTestKind::kTrue);
                return;
            case ExprKind::kFunction:
                add_comparison(condition);
                add_pattern(condition);
                add_subnet(condition);
                [[fallthrough]];
            default:
                return add_truth(condition, true);
        }
    }

    std::vector<KeyBound> bounds;

  private:
    void push(BoundKind kind, ExprPtr value, bool inclusive = true, bool is_exact = true) {
        bounds.push_back({kind, position_, std::move(value), inclusive, is_exact});
    }

    void add_null_test(const Expr& test) {
        KeyColumn value = key_;
        value.comparison_rule = {};
        // A composite value also counts as NULL if its fields are.
        if (is_key(columns_, *test.children[0], value) && type_info(key_.type.oid).category != 'C')
            push(test.kind == ExprKind::kIsNull ? BoundKind::kIsNull : BoundKind::kIsNotNull,
                 nullptr);
    }

    void add_truth(const Expr& tested, bool truth) {
        if (key_.type.oid == type_oid::kBool && is_key(columns_, tested, key_))
            push(BoundKind::kEqual, make_constant(Value::boolean(truth)));
    }

    void add_list(const Expr& condition) {
        const auto& call = condition.get<AnyAllCall>();
        const Expr& array = *condition.children[1];
        if (call.op && call.op->kind == Comparator::kEqual && !call.all &&
            is_key(columns_, *condition.children[0], key_) && usable_bound(columns_, array) &&
            is_comparable(key_.type, {type_info(array.type.oid).element}))
            push(BoundKind::kAnyOf, array.clone());
    }

    void add_comparison(const Expr& condition) {
        const auto [kind, value] = key_comparison(columns_, condition, key_);
        if (!value) return;
        const bool is_exact = is_comparable(key_.type, value->type);
        // The executor converts between these types with a margin for changes of the time zone.
        if (!is_exact &&
            !(is_datetime_type(base_type(key_.type).oid) && is_datetime_type(value->type.oid)))
            return;
        if (kind == Comparator::kEqual && is_exact) return push(BoundKind::kEqual, value->clone());
        const bool inclusive =
            !is_exact || kind == Comparator::kGreaterEqual || kind == Comparator::kLessEqual;
        if (!is_high_bound(kind))
            push(BoundKind::kLow, bound_value(*value, kind, key_), inclusive, is_exact);
        if (!is_low_bound(kind))
            push(BoundKind::kHigh, bound_value(*value, kind, key_), inclusive, is_exact);
    }

    void add_pattern(const Expr& condition) {
        if (condition.children.size() != 2 || !key_.collation.empty() ||
            !is_plain_text(base_type(key_.type).oid) ||
            !is_key(columns_, *condition.children[0], key_))
            return;
        std::string prefix = pattern_prefix(condition);
        if (prefix.empty()) return;
        push(BoundKind::kLow, make_constant(Value::text(prefix)), true, false);
        ++prefix.back();  // UTF-8 has no byte 0xFF
        push(BoundKind::kHigh, make_constant(Value::text(prefix)), false, false);
    }

    /// The subnets of a network sort between its first and its last address.
    void add_subnet(const Expr& condition) {
        constexpr Oid kNetwork = 683, kBroadcast = 698, kSetMasklen = 605;
        const std::optional<std::size_t> side = subnet_side(condition);
        if (!side || !is_key(columns_, *condition.children[*side], key_)) return;
        const Expr& outer = *condition.children[1 - *side];
        if (!usable_bound(columns_, outer)) return;
        const auto call = [&](Oid function, auto... arguments) {
            return make_function_call({Registry::instance().scalar(function)},
                                      condition.children[*side]->type,
                                      expr_list(std::move(arguments)...));
        };
        push(BoundKind::kLow, call(kNetwork, outer.clone()), true, false);
        push(BoundKind::kHigh,
             call(kSetMasklen, call(kBroadcast, outer.clone()), make_constant(Value::int4(-1))),
             true, false);
    }

    const std::span<const ScanColumn> columns_;
    const KeyColumn& key_;
    std::size_t position_ = 0;
};

}  // namespace

bool is_key(std::span<const ScanColumn> columns, const Expr& expr, const KeyColumn& key) {
    const Expr* value =
        key.comparison_rule.empty()
            ? &expr
            : collated_text(expr, key.comparison_rule, collation_function::kComparisonKey);
    if (!value) return false;
    const Expr& inner = strip_neutral_casts(*value);
    if (key.expr) return same_expr(inner, strip_neutral_casts(*key.expr));
    const Expr& plain = strip_integer_widening(inner);
    return plain.kind == ExprKind::kColumn &&
           std::ranges::any_of(columns, [&](const ScanColumn& column) {
               return column.id == plain.column() && column.number == key.number;
           });
}

bool is_order_of(std::span<const ScanColumn> columns, const Expr& expr, const KeyColumn& key) {
    const Expr* ordered = key.collation.empty() ? &expr : collated_text(expr, key.collation);
    return ordered && !key.is_spatial && is_key(columns, *ordered, key);
}

bool usable_bound(std::span<const ScanColumn> columns, const Expr& expr) {
    if (expr.is_constant() || expr.kind == ExprKind::kParameter) return true;
    const std::set<ColumnId> read = columns_read_by(expr);
    const auto is_read = [&](const ScanColumn& own) { return read.contains(own.id); };
    if (is_volatile(expr) || std::ranges::any_of(columns, is_read)) return false;
    return !any_node(expr, [](const Expr& node) {
        if (node.kind != ExprKind::kSubquery) return false;
        // An init plan runs once per statement even if it locks rows or is volatile.
        const auto& call = node.get<SubqueryCall>();
        return !is_repeatable(*call.plan) && (call.comparison || !free_columns(*call.plan).empty());
    });
}

std::vector<KeyBound> key_bounds(std::span<const ScanColumn> columns,
                                 const ConditionList& conditions, const KeyColumn& key) {
    if (contains_user_order(key.type.oid)) return {};
    BoundCollector collector(columns, key);
    for (std::size_t i = 0; i < conditions.size(); ++i) collector.add(*conditions[i], i);
    return std::move(collector.bounds);
}

std::vector<ExprPtr> row_bound_rest(std::span<const ScanColumn> columns, const Expr& condition,
                                    std::span<const KeyColumn> key, const Expr& first_value,
                                    bool is_low) {
    std::vector<ExprPtr> rest;
    const Expr* step = &condition;
    for (std::size_t i = 0; step && i < key.size() && key[i].descending == key[0].descending; ++i) {
        const std::optional<RowComparisonStep> pair = row_comparison_step(*step);
        const auto [kind, value] = key_comparison(columns, pair ? *pair->strict : *step, key[i]);
        if (!value || !(is_low ? is_low_bound(kind) : is_high_bound(kind)) ||
            !is_comparable(key[i].type, value->type) || key[i].is_spatial ||
            (i == 0 && !same_expr(*bound_value(*value, kind, key[i]), first_value)))
            break;
        if (i > 0) rest.push_back(bound_value(*value, kind, key[i]));
        step = pair ? pair->rest : nullptr;
    }
    return rest;
}

bool is_fixed_key(std::span<const ScanColumn> columns, const ConditionList& conditions,
                  const KeyColumn& key) {
    return std::ranges::any_of(key_bounds(columns, conditions, key), [](const KeyBound& bound) {
        return bound.kind == BoundKind::kEqual || bound.kind == BoundKind::kIsNull;
    });
}

bool is_fixed_by(std::span<const ScanColumn> columns, const ConditionList& conditions,
                 const Expr& expr) {
    if (usable_bound(columns, expr)) return true;
    if (const Expr* text = collated_text(expr, {})) return is_fixed_by(columns, conditions, *text);
    return is_fixed_key(columns, conditions, {.type = expr.type, .expr = &expr});
}

}  // namespace aerolith
