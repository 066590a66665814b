#include "planner/bind/query/sort_items.h"

#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {

Result<SortKey> make_sort_key(const ast::SortItem& item, ExprPtr expr) {
    const std::string_view op =
        item.direction == ast::SortDirection::kUsing ? item.using_operator.base() : "<";
    const bool by_bytes = op == "~<~" || op == "~>~";
    const Oid type = base_type(expr->type).oid;
    const bool is_string =
        type == type_oid::kText || type == type_oid::kVarchar || type == type_oid::kBpchar;
    if ((by_bytes && !is_string) || op == "*<" || op == "*>")
        return not_supported(fmt::format("ORDER BY ... USING {}", op));
    if (op != "<" && op != ">" && !by_bytes)
        return error(SqlState::kWrongObjectType, "operator {} is not a valid ordering operator", op)
            .hint("Ordering operators must be \"<\" or \">\" members of btree operator families.");
    SortKey key;
    key.expr = std::move(expr);
    key.descending = item.direction == ast::SortDirection::kDescending || op == ">" || op == "~>~";
    key.ignores_collation = by_bytes;
    key.nulls_first = item.nulls == ast::NullsOrder::kDefault
                          ? key.descending
                          : item.nulls == ast::NullsOrder::kFirst;
    return key;
}

Status check_ordered_type(const Expr& expr, int location) {
    if (type_info(expr.type.oid).compare) return {};
    return error(SqlState::kUndefinedFunction,
                 "could not identify an ordering operator for type {}",
                 format_type({expr.type.oid}))
        .hint("Use an explicit ordering operator or modify the query.")
        .at(location);
}

Status check_comparable_type(Oid type, int location) {
    const TypeInfo& info = type_info(type);
    if (info.compare && info.hash) return {};
    return error(SqlState::kUndefinedFunction,
                 "could not identify an equality operator for type {}", format_type({type}))
        .at(location);
}

}  // namespace aerolith
