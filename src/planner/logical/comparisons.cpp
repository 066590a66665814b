#include "planner/logical/comparisons.h"

#include "catalog/key_equality.h"
#include "planner/logical/operators.h"
#include "types/array/array.h"
#include "types/range/user_order.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

/// Returns the array below casts that do not change its elements.
const Expr& unconverted_array(const Expr& list) {
    const Expr& array = strip_relabels(list);
    const bool is_relabeled = array.kind == ExprKind::kArrayCast &&
                              strip_relabels(*array.children[1]).kind == ExprKind::kElement;
    return is_relabeled ? *array.children[0] : array;
}

}  // namespace

bool equality_implies_identity(Type type) {
    using namespace type_oid;
    const Oid base = base_type(type).oid;
    if (contains_user_order(base)) return false;
    return is_integer_type(base) || is_datetime_type(base) || type_info(base).kind == 'e' ||
           std::ranges::count(std::array{kBool, kText, kVarchar, kName, kOid, kUuid, kBytea},
                              base) > 0;
}

std::optional<std::vector<Value>> constant_elements(const Expr& list, bool* has_null) {
    const Expr& array = unconverted_array(list);
    std::vector<Value> values;
    const auto add_null = [&] {
        if (has_null) *has_null = true;
    };
    if (array.is_non_null_constant()) {
        const ArrayView elements(array.value().as<std::string_view>());
        const Type type{elements.element_type()};
        for (ArrayView::Cursor element = elements.elements(); element.next();)
            element.is_null() ? add_null()
                              : values.push_back(Value::from(type, elements.element_info().physical,
                                                             element.datum()));
        return values;
    }
    if (array.kind != ExprKind::kArray) return std::nullopt;
    for (const ExprPtr& element : array.children) {
        if (!element->is_constant() || element->type.oid == array.type.oid) return std::nullopt;
        element->is_null_constant() ? add_null() : values.push_back(element->value());
    }
    return values;
}

double estimated_length(const Expr& list) {
    constexpr double kUnknownLength = 10;
    const Expr& array = list.kind == ExprKind::kArrayCast ? *list.children[0] : list;
    if (array.kind == ExprKind::kArray) return static_cast<double>(array.children.size());
    if (!array.is_non_null_constant()) return kUnknownLength;
    return static_cast<double>(ArrayView(array.value().as<std::string_view>()).size());
}

std::optional<RowComparisonStep> row_comparison_step(const Expr& condition) {
    // CASE WHEN a <> x IS NULL THEN NULL WHEN a <> x THEN a < x ELSE rest END
    const std::vector<ExprPtr>& parts = condition.children;
    if (condition.kind != ExprKind::kCase || parts.size() != 5 ||
        parts[0]->kind != ExprKind::kIsNull || !parts[1]->is_null_constant())
        return std::nullopt;
    const Expr &differs = *parts[2], &strict = *parts[3];
    const bool matches = differs.kind == ExprKind::kFunction && differs.call().op &&
                         differs.call().op->kind == OperatorSpec::Kind::kNotEqual &&
                         strict.kind == ExprKind::kFunction && strict.children.size() == 2 &&
                         same_expr(*differs.children[0], *strict.children[0]) &&
                         same_expr(*differs.children[1], *strict.children[1]);
    if (!matches) return std::nullopt;
    return RowComparisonStep{&strict, parts[4].get()};
}

std::optional<std::size_t> subnet_side(const Expr& condition) {
    constexpr Oid kSubnet = 931, kSubnetOrEqual = 932, kSupernetOrEqual = 934;
    const OperatorSpec* op = called_operator(condition);
    if (!op || op->oid < kSubnet || op->oid > kSupernetOrEqual) return std::nullopt;
    return op->oid > kSubnetOrEqual;
}

bool is_movable(const Expr& expr) {
    return !is_volatile(expr) && !any_node(expr, [](const Expr& node) {
        const auto* call = std::get_if<SubqueryCall>(&node.payload);
        return call && !(is_repeatable(*call->plan) && free_columns(*call->plan).empty());
    });
}

bool includes_unique_key(const RelationDescriptor& table, const std::set<std::int16_t>& numbers) {
    return std::ranges::any_of(table.indexes, [&](const IndexDescriptor& index) {
        // A user-defined class may distinguish values that `=` does not.
        return index.unique && index.valid && !index.predicate &&
               std::ranges::all_of(index.columns, [&](const IndexColumn& column) {
                   return column.number != 0 && numbers.contains(column.number) &&
                          !is_opaque(column);
               });
    });
}

}  // namespace aerolith
