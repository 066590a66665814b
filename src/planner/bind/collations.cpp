#include "planner/bind/collations.h"

#include "catalog/object_lookup.h"
#include "functions/aggregate/hypothetical.h"
#include "functions/misc/hash_partition.h"
#include "functions/text/collation_list.h"
#include "functions/text/text_functions.h"
#include "planner/bind/collation/collated_calls.h"
#include "planner/bind/context/bind_context.h"
#include "runtime/stack_depth.h"
#include "types/user_defined/type_nesting.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

using Strength = DerivedCollation::Strength;

const Collation* collation_of_call(const BindContext& context) {
    const Variables* variables = context.environment.variables;
    return variables ? variables->call_collation() : nullptr;
}

/// Returns the collation of the result of an operation whose operands together have the collation `operands`.
DerivedCollation result_collation(const Expr& expr, DerivedCollation operands) {
    const Oid type = expr.type.oid;
    DerivedCollation own = DerivedCollation::of_type(type);
    if (own.strength == Strength::kNone || !own.fields.empty()) return own;
    const bool has_fields = !operands.fields.empty();
    if (operands.strength == Strength::kNone || has_record_values(type) != has_fields) return own;
    // A value that becomes a member of a domain gets the domain's collation.
    const auto is_member = [](const ExprPtr& child) {
        return child && domain_collation(child->type.oid);
    };
    if (domain_collation(type) && std::ranges::none_of(expr.children, is_member)) return own;
    return operands;
}

}  // namespace

ExprPtr with_collation(ExprPtr value, const Collation& collation) {
    return call_collation_function(collation_function::kMark, std::move(value), collation.name);
}

Collations::Collations(BindContext& context)
    : context_(context), keys_(context.environment.catalog) {}

bool Collations::are_needed(const BindContext& context) {
    return !context.recorder.is_on() &&
           (context.uses.has_collations() || collation_of_call(context) ||
            context.environment.catalog.default_collation());
}

void Collations::learn(const RelationDescriptor& table, const std::vector<ScanColumn>& columns) {
    for (const ScanColumn& column : columns)
        if (const ColumnDescriptor* stored = table.find_column(column.name);
            stored && !stored->collation.empty())
            columns_[column.id] =
                Derived::of_declaration(find_collation(stored->collation), column.type.oid);
}

Status Collations::apply(LogicalPtr& plan) {
    return are_needed(context_) ? rewrite_plan(plan) : Status();
}

Status Collations::apply(ExprPtr& expr) {
    if (are_needed(context_)) TRY(derive(expr));
    return {};
}

Status Collations::apply(RoutinePtr& procedure, std::vector<ExprPtr>& arguments) {
    if (!are_needed(context_)) return {};
    const Derived all = TRY(combined(TRY(derive_each(arguments)), -1));
    if (all.strength >= Strength::kImplicit && all.collation && !all.conflict)
        procedure = procedure->with_collation(*all.collation).shared_from_this();
    return {};
}

std::string Collations::name_of(ColumnId column, Type type) const {
    const Derived derived = of_column(column, type.oid);
    if (derived.conflict) return std::string(kIndeterminateCollation);
    if (derived.strength < Strength::kImplicit || has_record_values(type.oid))
        return domain_collation(type.oid) ? "default" : "";
    const bool is_of_type =
        base_type(type).oid == type_oid::kName && derived.collation->name == "C";
    return is_of_type ? "" : derived.collation->name;
}

Result<KeyRules> Collations::key_rules(ExprPtr key) {
    const Derived derived = TRY(derive(key));
    return KeyRules{
        TRY(keys_.rule(derived,
                       contains_collation_tag(key->type.oid) ? KeyUse::kClass : KeyUse::kOrder)),
        TRY(keys_.rule(derived, KeyUse::kEquality))};
}

Collations::Derived Collations::of_column(ColumnId column, Oid type) const {
    const auto found = columns_.find(column);
    return found == columns_.end() ? Derived::of_type(type) : found->second.implicit();
}

Collations::Derived Collations::of_parameter(const Expr& parameter) const {
    const Collation* declared = parameter.get<ParameterRef>().collation;
    const Oid type = parameter.type.oid;
    if (!declared && has_collatable_values(type) && !has_record_values(type))
        declared = collation_of_call(context_);
    return Derived::of_declaration(declared, type);
}

Result<Collations::Derived> Collations::combined(std::span<const Derived> operands,
                                                 int location) const {
    Derived all;
    // A record contributes its fields' collations only to other records.
    const bool has_strings = std::ranges::any_of(operands, [](const Derived& operand) {
        return operand.fields.empty() && operand.strength > Strength::kDefault;
    });
    for (const Derived& operand : operands)
        if (!has_strings || operand.fields.empty())
            TRY(all.combine(operand, keys_.catalog(), location));
    return all;
}

Result<std::vector<Collations::Derived>> Collations::derive_each(std::span<ExprPtr> exprs) {
    std::vector<Derived> all;
    all.reserve(exprs.size());
    for (ExprPtr& expr : exprs) all.push_back(expr ? TRY(derive(expr)) : Derived());
    return all;
}

Result<Collations::Derived> Collations::derive(ExprPtr& expr) {
    TRY(check_stack_depth());
    if (expr->is_collated) {
        // The binder may have substituted expressions of the statement for some operands.
        if (expr->kind == ExprKind::kLet)
            TRY(derive_let(*expr));
        else if (expr->kind == ExprKind::kSubquery)
            TRY(derive_subquery(*expr));
        else
            TRY(derive_each(expr->children));
        if (expr->collation) return Derived{Strength::kImplicit, expr->collation};
        Derived own = Derived::of_type(expr->type.oid);
        return own.collation ? Derived{Strength::kDefault} : own;
    }
    Derived derived = TRY(derive_new(expr));
    expr->is_collated = true;
    expr->collation = derived.collation;
    return derived;
}

Result<Collations::Derived> Collations::derive_new(ExprPtr& expr) {
    switch (expr->kind) {
        case ExprKind::kConstant: {
            Derived own = Derived::of_type(expr->type.oid);
            if (own.collation && !domain_collation(expr->type.oid))
                own.strength = Strength::kSystem;
            return own;
        }
        case ExprKind::kColumn: {
            const ColumnId column = expr->column();
            if (keyed_.contains(column)) expr = value_of_key(std::move(expr));
            return of_column(column, expr->type.oid);
        }
        case ExprKind::kParameter:
            return of_parameter(*expr);
        case ExprKind::kLet:
            return derive_let(*expr);
        case ExprKind::kLetValue:
            return let_values_[expr->get<FieldRef>().position];
        case ExprKind::kSubquery:
            return derive_subquery(*expr);
        default:
            break;
    }
    if (!is_call_of(*expr, collation_function::kMark)) return derive_operation(expr);
    const Collation* collation = find_collation(expr->children[1]->value().as<std::string_view>());
    expr = ExprPtr(std::move(expr->children[0]));
    TRY(derive(expr));
    return Derived{Strength::kExplicit, collation->provider == 'd' ? nullptr : collation};
}

Result<Collations::Derived> Collations::derive_let(Expr& let) {
    const std::span values = std::span(let.children).first(let.children.size() - 1);
    const ScopedValue innermost(let_values_, TRY(derive_each(values)));
    return derive(let.children.back());
}

Result<Collations::Derived> Collations::derive_subquery(Expr& expr) {
    auto& subquery = expr.get<SubqueryCall>();
    LogicalPtr plan = subquery.plan->clone();
    TRY(rewrite_plan(plan));
    subquery.plan = std::move(plan);
    TRY(derive_each(expr.children));
    if (subquery.comparison) TRY(derive(subquery.comparison));
    if (subquery.kind != SubqueryKind::kScalar && subquery.kind != SubqueryKind::kArray)
        return Derived();
    return of_column(subquery.columns[0], expr.type.oid);
}

Result<Collations::Derived> Collations::derive_operation(ExprPtr& expr) {
    std::vector<Derived> operands = TRY(derive_each(expr->children));
    if (expr->kind == ExprKind::kRow) {
        Derived row = Derived::of_type(expr->type.oid);
        if (!row.fields.empty()) return row;
        for (const Derived& field : operands) row.fields.push_back(field.implicit());
        return row;
    }
    if (expr->kind == ExprKind::kField) {
        const auto& field = expr->get<FieldRef>();
        if (!field.collation && field.position < operands[0].fields.size())
            return operands[0].fields[field.position];
        return Derived::of_declaration(field.collation, expr->type.oid);
    }
    // The collations of the partition key apply, rather than those of the arguments.
    if (is_call_of(*expr, kSatisfiesHashPartition) || is_call_of(*expr, kInHashPartition))
        return Derived();
    // Each column of a hypothetical row has its own collation.
    const bool is_hypothetical = expr->kind == ExprKind::kAggregate &&
                                 is_hypothetical_set(*expr->get<AggregateCall>().function);
    const Derived all = is_hypothetical ? Derived() : TRY(combined(operands, expr->location));
    if (is_call_of(*expr, collation_function::kCollationFor)) {
        TRY(replace_collation_for(expr, all));
        return Derived{Strength::kDefault};
    }
    const Derived result = result_collation(*expr, all);
    if (auto* aggregate = std::get_if<AggregateCall>(&expr->payload)) {
        if (aggregate->filter) TRY(derive(aggregate->filter));
        std::vector<Derived> order;
        for (SortKey& key : aggregate->order) order.push_back(TRY(derive(key.expr)));
        TRY(collate_aggregate(*expr, operands, order, keys_));
    } else if (auto* window = std::get_if<WindowCall>(&expr->payload)) {
        if (window->filter) TRY(derive(window->filter));
    } else {
        TRY(collate_call(expr, all, keys_));
    }
    return result;
}

Status Collations::replace_collation_for(ExprPtr& call, const Derived& argument) const {
    const Type type = call->children[0]->type;
    if (type.oid != type_oid::kUnknown && type_info(type.oid).collation == kInvalidOid)
        return error(SqlState::kDatatypeMismatch, "collations are not supported by type {}",
                     format_type({type.oid}));
    Value name = Value::null(call->type);
    if (type.oid != type_oid::kUnknown && !argument.conflict) {
        const Catalog& catalog = keys_.catalog();
        const std::string_view key = argument.strength == Strength::kSystem ? "C"
                                     : argument.collation
                                         ? std::string_view(argument.collation->name)
                                         : "default";
        const ObjectHead head = collation_head(key, catalog);
        const std::string schema = is_hidden(head.oid, context_.environment.search_path, catalog)
                                       ? quoted_name(catalog.schema(head.schema)->name) + '.'
                                       : "";
        name = Value::text(schema + quoted_name(head.name));
    }
    // The argument is not evaluated.
    call = make_constant(std::move(name), call->location);
    return {};
}

}  // namespace aerolith
