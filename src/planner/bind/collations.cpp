#include "planner/bind/collations.h"

#include "catalog/object_lookup.h"
#include "common/scoped_value.h"
#include "functions/registry.h"
#include "functions/text/collated_case.h"
#include "functions/text/collation_list.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

/// The call has the same type as `value`, so it can replace `value` in any context.
ExprPtr call(Oid function, ExprPtr value, const Collation* collation) {
    ExprPtr made = make_expr(ExprKind::kFunction, value->type, {}, value->location);
    made->payload = FunctionCall{Registry::instance().scalar(function)};
    made->children.push_back(std::move(value));
    if (collation) made->children.push_back(make_constant(Value::text(collation->name)));
    return made;
}

bool calls(const Expr& expr, Oid function) {
    return expr.kind == ExprKind::kFunction && expr.call().function->spec->oid == function;
}

bool is_ordering_comparison(const Expr& expr) {
    using enum OperatorSpec::Kind;
    const OperatorSpec* op = expr.kind == ExprKind::kFunction ? expr.call().op : nullptr;
    return op && !op->name.starts_with('~') &&
           std::ranges::count(std::array{kLess, kLessEqual, kGreater, kGreaterEqual}, op->kind) > 0;
}

/// Returns the collated form of lower(), upper() or initcap(); kInvalidOid for other expressions.
Oid collated_case_function(const Expr& expr) {
    constexpr Oid kPlainLower = 870, kPlainUpper = 871, kPlainInitcap = 872, kPlainCasefold = 15846;
    if (calls(expr, kPlainCasefold)) return collation_function::kCasefold;
    return calls(expr, kPlainLower)     ? collation_function::kLower
           : calls(expr, kPlainUpper)   ? collation_function::kUpper
           : calls(expr, kPlainInitcap) ? collation_function::kInitcap
                                        : kInvalidOid;
}

/// Returns the LIKE operator that corresponds to a built-in ILIKE or NOT ILIKE, or null.
const OperatorSpec* case_sensitive_like(const Expr& expr) {
    const OperatorSpec* op = expr.kind == ExprKind::kFunction ? expr.call().op : nullptr;
    if (!op || !op->name.ends_with("~~*") || expr.call().function->routine) return nullptr;
    return Registry::instance().find_operator(op->name.substr(0, op->name.size() - 1), op->left,
                                              op->right);
}

/// Makes lower(), upper(), initcap() and ILIKE change the case of letters as the collation does.
Status use_case_mapping(ExprPtr& expr, const Collation* collation, bool is_undecided) {
    const Oid function = collated_case_function(*expr);
    const OperatorSpec* like = case_sensitive_like(*expr);
    if (function == kInvalidOid && !like) return {};
    if (is_undecided)
        return error(SqlState::kIndeterminateCollation,
                     "could not determine which collation to use for {}",
                     like ? "ILIKE"
                          : fmt::format("{}() function", expr->call().function->signature.name))
            .hint("Use the COLLATE clause to set the collation explicitly.");
    if (!collation || !has_own_case_mapping(*collation)) return {};
    if (like) {
        for (ExprPtr& operand : expr->children)
            operand = call(collation_function::kLower, std::move(operand), collation);
        expr->payload = FunctionCall{Registry::instance().scalar(like->function), like};
    } else {
        expr->children.push_back(make_constant(Value::text(collation->name)));
        expr->payload = FunctionCall{Registry::instance().scalar(function)};
    }
    return {};
}

bool is_min_or_max(const Expr& expr) {
    const AggregateFunction* function =
        expr.kind == ExprKind::kAggregate ? expr.get<AggregateCall>().function
        : expr.kind == ExprKind::kWindow  ? expr.get<WindowCall>().aggregate
                                          : nullptr;
    return function && expr.children.size() == 1 &&
           (function->signature.name == "min" || function->signature.name == "max");
}

template <class Op>
Op& as(LogicalOp& op) {
    return static_cast<Op&>(op);
}

}  // namespace

bool supports_locales(Type type) {
    const Oid oid = base_type(type).oid;
    return oid == type_oid::kText || oid == type_oid::kVarchar || oid == type_oid::kBpchar ||
           oid == type_oid::kName;
}

ExprPtr with_collation(ExprPtr value, const Collation& collation) {
    return call(collation_function::kMark, std::move(value), &collation);
}

void Collations::learn(const RelationDescriptor& table, const std::vector<ScanColumn>& columns) {
    for (const ScanColumn& column : columns)
        if (const ColumnDescriptor* stored = table.find_column(column.name);
            stored && !stored->collation.empty())
            columns_[column.id] = {find_collation(stored->collation)};
}

std::string Collations::name_of(ColumnId column) const {
    const auto found = columns_.find(column);
    const Collation* collation = found == columns_.end() ? nullptr : found->second.collation;
    return collation && collation->provider != 'd' ? collation->name : "";
}

Status Collations::combine(Derived& all, const Derived& more, int location) const {
    const bool differ = all.collation && more.collation && all.collation != more.collation;
    if (differ && all.is_explicit && more.is_explicit)
        return error(SqlState::kCollationMismatch,
                     "collation mismatch between explicit collations \"{}\" and \"{}\"",
                     collation_head(all.collation->name, catalog_).name,
                     collation_head(more.collation->name, catalog_).name)
            .at(location);
    if (all.is_explicit) return {};
    if (more.is_explicit || !all.collation)
        all = more;
    else
        all.is_undecided |= differ || more.is_undecided;
    return {};
}

Result<bool> Collations::use_keys(std::span<ExprPtr> values, const Derived& derived) {
    if (!std::ranges::all_of(values, supports_locales, &Expr::type)) return false;
    if (derived.is_undecided)
        return Error(SqlState::kIndeterminateCollation,
                     "could not determine which collation to use for string comparison")
            .hint("Use the COLLATE clause to set the collation explicitly.");
    if (!derived.collation || derived.collation->locale.empty()) return false;
    for (ExprPtr& value : values)
        if (!calls(*value, collation_function::kKey))
            value = call(collation_function::kKey, std::move(value), derived.collation);
    return true;
}

Status Collations::order_by(std::vector<SortKey>& keys) {
    for (SortKey& key : keys) TRY(use_keys({&key.expr, 1}, TRY(derive(key.expr))));
    return {};
}

Result<Collations::Derived> Collations::derive_let(Expr& let) {
    std::vector<Derived> values;
    for (std::size_t i = 0; i + 1 < let.children.size(); ++i)
        values.push_back(TRY(derive(let.children[i])));
    const ScopedValue innermost(let_values_, std::move(values));
    return derive(let.children.back());
}

Result<Collations::Derived> Collations::derive(ExprPtr& expr) {
    if (expr->kind == ExprKind::kLet) return derive_let(*expr);
    if (expr->kind == ExprKind::kLetValue) return let_values_[expr->get<FieldRef>().position];
    if (expr->kind == ExprKind::kParameter) return Derived{expr->get<ParameterRef>().collation};
    if (expr->kind == ExprKind::kField && expr->get<FieldRef>().collation) {
        TRY(derive(expr->children[0]));
        return Derived{expr->get<FieldRef>().collation};
    }
    if (expr->kind == ExprKind::kColumn) {
        const ColumnId column = expr->column();
        if (keyed_.contains(column))
            expr = call(collation_function::kOfKey, std::move(expr), nullptr);
        const auto found = columns_.find(column);
        return found == columns_.end() ? Derived() : found->second;
    }
    if (calls(*expr, collation_function::kMark)) {
        const Collation* collation =
            find_collation(expr->children[1]->value().as<std::string_view>());
        expr = ExprPtr(std::move(expr->children[0]));
        TRY(derive(expr));
        return Derived{collation, true};
    }
    Derived all;
    for (ExprPtr& child : expr->children)
        if (child) TRY(combine(all, TRY(derive(child)), expr->location));
    if (auto* aggregate = std::get_if<AggregateCall>(&expr->payload)) {
        if (aggregate->filter) TRY(derive(aggregate->filter));
        if (!aggregate->distinct && !aggregate->function->spec->ordered_set)
            TRY(order_by(aggregate->order));
    } else if (auto* subquery = std::get_if<SubqueryCall>(&expr->payload)) {
        subquery->plan = subquery->plan->clone();
        TRY(apply(*subquery->plan));
        if (subquery->comparison) TRY(derive(subquery->comparison));
        if (subquery->kind == SubqueryKind::kScalar) all = columns_[subquery->columns[0]];
    } else if (is_ordering_comparison(*expr)) {
        TRY(use_keys(expr->children, all));
    } else if (expr->kind == ExprKind::kMinMax && TRY(use_keys(expr->children, all))) {
        expr = call(collation_function::kOfKey, std::move(expr), nullptr);
    } else {
        TRY(use_case_mapping(expr, all.collation, all.is_undecided));
    }
    const TypeInfo* type = find_type(expr->type.oid);
    return type && type->collation != kInvalidOid ? all : Derived();
}

Status Collations::apply(ExprPtr& expr) {
    TRY(derive(expr));
    return {};
}

Status Collations::name_column(ColumnId column, ExprPtr& value) {
    Derived derived = TRY(derive(value));
    derived.is_explicit = false;
    columns_[column] = derived;
    if (is_min_or_max(*value) && TRY(use_keys(value->children, derived))) keyed_.insert(column);
    return {};
}

Status Collations::apply(SetFunctionItem& item) {
    Derived all;
    for (ExprPtr& argument : item.arguments) TRY(combine(all, TRY(derive(argument)), -1));
    if (item.scalar) all = TRY(derive(item.scalar));
    all.is_explicit = false;
    if (item.columns.size() == 1 && supports_locales(item.columns[0].type))
        columns_[item.columns[0].id] = all;
    return {};
}

void Collations::unite(const std::vector<OutputColumn>& columns,
                       const std::vector<ColumnId>& inputs) {
    // Column collations are never explicit, so combine() cannot fail.
    for (std::size_t i = 0; i < columns.size(); ++i)
        (void)combine(columns_[columns[i].id], columns_[inputs[i]], -1);
}

Status Collations::apply_to_change(LogicalModify& change) {
    learn(*change.table, change.row);
    learn(*change.table, change.returning.existing);
    if (change.kind == LogicalKind::kInsert)
        learn(*change.table, as<LogicalInsert>(change).conflict.excluded);
    // RETURNING columns need collations too, because a WITH query exposes them.
    std::vector<ProjectItem> returned = std::exchange(change.returning.items, {});
    Status status = apply_to_expressions(change);
    for (ProjectItem& item : returned)
        if (status.ok()) status = name_column(item.column.id, item.expr);
    change.returning.items = std::move(returned);
    return status;
}

Status Collations::apply_to_expressions(LogicalOp& op) {
    Status status;
    for_each_expr(op, [&](ExprPtr& expr) {
        if (status.ok()) status = apply(expr);
    });
    return status;
}

Status Collations::apply(LogicalOp& op) {
    if (op.kind == LogicalKind::kCte) ctes_[as<LogicalCte>(op).cte] = as<LogicalCte>(op).columns;
    if (op.kind == LogicalKind::kRecursive)
        ctes_[as<LogicalRecursive>(op).cte] = as<LogicalRecursive>(op).inputs[0];
    for (LogicalPtr& child : op.children) TRY(apply(*child));
    if (is_modify(op.kind)) return apply_to_change(as<LogicalModify>(op));
    switch (op.kind) {
        case LogicalKind::kScan:
            learn(*as<LogicalScan>(op).table, as<LogicalScan>(op).columns);
            return {};
        case LogicalKind::kValues:
            if (const auto& past = as<LogicalValues>(op).past) return apply(*past->bound->clone());
            for (auto& row : as<LogicalValues>(op).rows)
                for (std::size_t i = 0; i < row.size(); ++i) {
                    const Derived derived = TRY(derive(row[i]));
                    TRY(combine(columns_[as<LogicalValues>(op).columns[i].id], {derived.collation},
                                -1));
                }
            return {};
        case LogicalKind::kProject:
            for (ProjectItem& item : as<LogicalProject>(op).items)
                TRY(name_column(item.column.id, item.expr));
            return {};
        case LogicalKind::kAggregate:
            for (ProjectItem& item : as<LogicalAggregate>(op).groups)
                TRY(name_column(item.column.id, item.expr));
            for (AggregateItem& item : as<LogicalAggregate>(op).aggregates)
                TRY(name_column(item.column.id, item.call));
            return {};
        case LogicalKind::kWindow:
            for (ExprPtr& key : as<LogicalWindow>(op).window.partition) TRY(derive(key));
            for (AggregateItem& item : as<LogicalWindow>(op).calls)
                TRY(name_column(item.column.id, item.call));
            return order_by(as<LogicalWindow>(op).window.order);
        case LogicalKind::kSetFunction:
        case LogicalKind::kProjectSet:
            for (SetFunctionItem& item : as<LogicalSetFunction>(op).items) TRY(apply(item));
            return {};
        case LogicalKind::kSort:
            return order_by(as<LogicalSort>(op).keys);
        case LogicalKind::kCteScan:
            if (const auto found = ctes_.find(as<LogicalCteScan>(op).cte);
                found != ctes_.end() &&
                found->second.size() >= as<LogicalCteScan>(op).columns.size())
                unite(as<LogicalCteScan>(op).columns, found->second);
            return {};
        case LogicalKind::kSetOperation:
            for (const auto& inputs : as<LogicalSetOperation>(op).inputs)
                unite(as<LogicalSetOperation>(op).columns, inputs);
            return {};
        case LogicalKind::kRecursive:
            unite(as<LogicalRecursive>(op).columns, as<LogicalRecursive>(op).inputs[0]);
            return {};
        default:
            return apply_to_expressions(op);
    }
}

}  // namespace aerolith
