#include "planner/bind/query/sort_items.h"

#include "catalog/class_members.h"
#include "functions/registry.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/resolve.h"
#include "planner/logical/make.h"
#include "types/type_info.h"
#include "types/user_defined/class_calls.h"
#include "types/user_defined/user_defined_type.h"
#include "types/user_defined/value_order.h"

namespace aerolith {
namespace {

constexpr int kLessStrategy = 1, kGreaterStrategy = 5;

ExprPtr generated_call(Oid function, Type result, ExprPtr first, ExprPtr second) {
    return make_function_call({.function = Registry::instance().scalar(function), .implicit = true},
                              result, expr_list(std::move(first), std::move(second)));
}

/// Returns a key that ascends in the order of the operator `name`.
Result<ExprPtr> operator_order(BindContext& context, std::string_view name, const Expr& value,
                               int location) {
    const auto operand = [&](int side) {
        return generated_call(kOrderOperandFunction, value.type, value.clone(),
                              make_constant(Value::int4(side)));
    };
    ExprPtr precedes = TRY(make_operator(name, operand(0), operand(1), context.coercer, location,
                                         OperatorUse::kWritten));
    return generated_call(kOrderKeyFunction, {type_oid::kBytea}, value.clone(),
                          std::move(precedes));
}

/// Returns the user-defined B-tree class that has the function of `call` as an operator with this strategy, or null.
const OperatorClassDescriptor* ordering_class(const FunctionCall& call, int strategy,
                                              const Catalog& catalog) {
    for (const auto& [oid, each] : catalog.objects<OperatorClassDescriptor>()) {
        const OperatorSpec* op =
            each->method == "btree" ? class_operator(*each, strategy, catalog) : nullptr;
        if (op && op->function == call.function->spec->oid) return each.get();
    }
    return nullptr;
}

SortKey with_nulls_order(SortKey key, const ast::SortItem& item, bool is_reversed) {
    key.nulls_first = item.nulls == ast::NullsOrder::kDefault
                          ? is_reversed
                          : item.nulls == ast::NullsOrder::kFirst;
    return key;
}

Result<SortKey> key_of_type_order(const ast::SortItem& item, ExprPtr expr, bool descending) {
    const Oid type = expr->type.oid;
    if (!has_default_order(type)) {
        return error(SqlState::kUndefinedFunction,
                     "could not identify an ordering operator for type {}", format_type({type}))
            .hint("Use an explicit ordering operator or modify the query.")
            .at(item.expr->location);
    }
    return with_nulls_order({std::move(expr), descending}, item, descending);
}

}  // namespace

Result<SortKey> make_sort_key(BindContext& context, const ast::SortItem& item, ExprPtr expr) {
    if (item.direction != ast::SortDirection::kUsing)
        return key_of_type_order(item, std::move(expr),
                                 item.direction == ast::SortDirection::kDescending);
    ExprPtr key =
        TRY(operator_order(context, operator_text(item.using_operator), *expr, item.location));
    const FunctionCall& call = key->children[1]->call();
    const std::string_view name = item.using_operator.base();
    const TypeInfo& type = type_info(base_type(expr->type).oid);
    // The classes of built-in types and of extensions have no descriptors.
    const OperatorSpec* built_in = call.function->routine ? nullptr : call.op;
    const bool is_standard = built_in ? built_in->oid < kFirstUserOid && built_in->name == name
                                      : call.function->routine && call.function->routine->native;
    const bool is_greater = name.find('>') != name.npos;
    if (is_standard && (name == "<" || name == ">") &&
        (type.compare || type.category == 'R' ||
         (type.is_array() && has_default_order(type.oid)))) {
        // The built-in operator of a composite type ignores the type's default class.
        if (default_class_of(type.oid)) return with_nulls_order({std::move(key)}, item, is_greater);
        return key_of_type_order(item, std::move(expr), is_greater);
    }
    const bool by_bytes = name == "~<~" || name == "~>~";
    if (is_standard && by_bytes && !default_class_of(type.oid) &&
        (type.oid == type_oid::kText || type.oid == type_oid::kVarchar ||
         type.oid == type_oid::kBpchar))
        return with_nulls_order({std::move(expr), is_greater, false, true}, item, is_greater);
    if (is_standard && (by_bytes || name == "*<" || name == "*>" || name == "#<#" || name == "#>#"))
        return with_nulls_order({std::move(key)}, item, is_greater);
    for (const int strategy : {kLessStrategy, kGreaterStrategy})
        if (ordering_class(call, strategy, context.environment.catalog))
            return with_nulls_order({std::move(key)}, item, strategy == kGreaterStrategy);
    // A view does not depend on the class, and must remain printable without it.
    if (context.symbols.is_replaying() && !context.uses.is_executable())
        return with_nulls_order({std::move(key)}, item, false);
    return error(SqlState::kWrongObjectType, "operator {} is not a valid ordering operator", name)
        .hint("Ordering operators must be \"<\" or \">\" members of btree operator families.");
}

ExprPtr equality_key(ExprPtr value, const std::vector<SortKey>& order) {
    for (const SortKey& key : order)
        if (same_expr(*value, sorted_value(key)))
            return is_operator_order(*key.expr) ? key.expr->clone() : std::move(value);
    return value;
}

Status require_type_equality(BindContext& context, const SortKey& key, std::string_view construct) {
    if (!is_operator_order(*key.expr) || !context.uses.is_executable()) return {};
    const Catalog& catalog = context.environment.catalog;
    for (const int strategy : {kLessStrategy, kGreaterStrategy}) {
        const auto* found = ordering_class(key.expr->children[1]->call(), strategy, catalog);
        if (found && (found->is_default || has_built_in_equality(*found, catalog))) return {};
    }
    return not_supported(
        fmt::format("{} with an ordering operator whose class has its own equality", construct));
}

Status check_comparable_type(Oid type, int location) {
    if (has_default_equality(type)) return {};
    return error(SqlState::kUndefinedFunction,
                 "could not identify an equality operator for type {}", format_type({type}))
        .at(location);
}

}  // namespace aerolith
