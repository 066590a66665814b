#include "planner/logical/expr.h"

#include "catalog/routine.h"
#include "functions/type_functions.h"
#include "planner/logical/deep_trees.h"
#include "planner/logical/operators.h"
#include "types/type_info.h"

namespace aerolith {

SortKey SortKey::clone() const {
    return {expr->clone(), descending, nulls_first, ignores_collation};
}

namespace {

struct ClonePayload {
    using Payload = Expr::Payload;
    template <class T>
    Payload operator()(const T& plain) const {
        return plain;
    }
    Payload operator()(const AggregateCall& call) const {
        return AggregateCall{call.function,
                             call.distinct,
                             call.star,
                             clone_all(call.order),
                             clone_or_null(call.filter),
                             call.is_distinct_by_order};
    }
    Payload operator()(const SubqueryCall& call) const {
        return SubqueryCall{call.kind, call.plan->clone(), call.columns,
                            clone_or_null(call.comparison), call.record};
    }
    Payload operator()(const WindowCall& call) const {
        WindowCall copy{call.aggregate, call.function, call.star, clone_or_null(call.filter),
                        call.syntax,    nullptr};
        if (call.window) copy.window = std::make_unique<WindowSpecification>(call.window->clone());
        return copy;
    }
};

bool same_or_null(const ExprPtr& left, const ExprPtr& right) {
    return left && right ? same_expr(*left, *right) : !left && !right;
}

bool same_order(const std::vector<SortKey>& left, const std::vector<SortKey>& right) {
    return std::ranges::equal(left, right, [](const SortKey& a, const SortKey& b) {
        return a.descending == b.descending && a.nulls_first == b.nulls_first &&
               a.ignores_collation == b.ignores_collation && same_expr(*a.expr, *b.expr);
    });
}

struct SamePayload {
    const Expr& right;
    bool operator()(std::monostate) const { return true; }
    bool operator()(const Value& value) const {
        return value.type() == right.value().type() && same_image(value, right.value());
    }
    bool operator()(ColumnId id) const { return id == right.column(); }
    bool operator()(const ParameterRef& parameter) const {
        return parameter.index == right.get<ParameterRef>().index;
    }
    bool operator()(const FunctionCall& call) const {
        return call.function == right.call().function;
    }
    bool operator()(const AggregateCall& call) const {
        const auto& other = right.get<AggregateCall>();
        if (call.function != other.function || call.distinct != other.distinct ||
            call.star != other.star)
            return false;
        return same_order(call.order, other.order) && same_or_null(call.filter, other.filter);
    }
    /// Copies of one subquery compute the same columns: SELECT (subquery) ... GROUP BY 1.
    bool operator()(const SubqueryCall& call) const {
        const auto& other = right.get<SubqueryCall>();
        return call.kind == other.kind && !call.columns.empty() && call.columns == other.columns &&
               same_or_null(call.comparison, other.comparison);
    }
    bool operator()(const WindowCall& call) const {
        const auto& other = right.get<WindowCall>();
        if (call.aggregate != other.aggregate || call.function != other.function ||
            call.star != other.star)
            return false;
        return same_or_null(call.filter, other.filter) && call.window && other.window &&
               same_window(*call.window, *other.window);
    }
    bool operator()(const AnyAllCall& call) const {
        const auto& other = right.get<AnyAllCall>();
        return call.comparison == other.comparison && call.all == other.all;
    }
    bool operator()(const RowCall& row) const { return row.names == right.get<RowCall>().names; }
    bool operator()(const FieldRef& field) const {
        return field.position == right.get<FieldRef>().position;
    }
    bool operator()(BooleanTestKind test) const { return test == right.get<BooleanTestKind>(); }
    bool operator()(const SetFunction* function) const {
        return function == right.get<const SetFunction*>();
    }
    bool operator()(bool flag) const { return flag == right.get<bool>(); }
    bool operator()(const std::shared_ptr<const PhysicalSubquery>&) const { return false; }
};

}  // namespace

ExprPtr clone_or_null(const ExprPtr& expr) {
    return expr ? expr->clone() : nullptr;
}

std::vector<ExprPtr> clone_all(const std::vector<ExprPtr>& exprs) {
    std::vector<ExprPtr> copies;
    copies.reserve(exprs.size());
    for (const ExprPtr& expr : exprs) copies.push_back(clone_or_null(expr));
    return copies;
}

WindowFrameBound WindowFrameBound::clone() const {
    return {kind, clone_or_null(offset), clone_or_null(key), clone_or_null(limit)};
}

WindowSpecification WindowSpecification::clone() const {
    return {clone_all(partition), clone_all(order), units, start.clone(), end.clone(), exclusion};
}

bool same_window(const WindowSpecification& left, const WindowSpecification& right) {
    auto same_bound = [](const WindowFrameBound& a, const WindowFrameBound& b) {
        return a.kind == b.kind && same_or_null(a.offset, b.offset);
    };
    return left.units == right.units && left.exclusion == right.exclusion &&
           same_order(left.order, right.order) &&
           std::ranges::equal(left.partition, right.partition, same_or_null) &&
           same_bound(left.start, right.start) && same_bound(left.end, right.end);
}

ExprPtr Expr::clone() const {
    auto copy = std::make_unique<Expr>(kind, type, location);
    copy->is_collated = is_collated;
    copy->collation = collation;
    copy->children = clone_all(children);
    copy->payload = std::visit(ClonePayload{}, payload);
    return copy;
}

ExprPtr make_constant(Value value, int location) {
    auto expr = std::make_unique<Expr>(ExprKind::kConstant, value.type(), location);
    expr->payload = std::move(value);
    return expr;
}

ExprPtr make_column(ColumnId column, Type type, int location) {
    auto expr = std::make_unique<Expr>(ExprKind::kColumn, type, location);
    expr->payload.emplace<ColumnId>(column);
    return expr;
}

ExprPtr make_expr(ExprKind kind, Type type, std::vector<ExprPtr> children, int location,
                  Expr::Payload payload) {
    auto expr = std::make_unique<Expr>(kind, type, location);
    expr->children = std::move(children);
    expr->payload = std::move(payload);
    return expr;
}

ExprPtr make_function_call(FunctionCall call, Type type, std::vector<ExprPtr> arguments,
                           int location) {
    return make_expr(ExprKind::kFunction, type, std::move(arguments), location, call);
}

const NativeFunction* called_native(const Expr& expr) {
    const ScalarFunction* function =
        expr.kind == ExprKind::kFunction ? expr.call().function : nullptr;
    return function && function->routine ? function->routine->native : nullptr;
}

ExprPtr conjunction(std::vector<ExprPtr> conditions) {
    std::vector<ExprPtr> flat;
    for (ExprPtr& condition : conditions) split_conjunction(std::move(condition), flat);
    if (flat.empty()) return make_constant(Value::boolean(true));
    if (flat.size() == 1) return std::move(flat.front());
    return make_expr(ExprKind::kAnd, {type_oid::kBool}, std::move(flat));
}

std::vector<const Expr*> condition_list(const std::vector<ExprPtr>& conditions) {
    std::vector<const Expr*> list;
    list.reserve(conditions.size());
    for (const ExprPtr& condition : conditions) list.push_back(condition.get());
    return list;
}

void split_conjunction(ExprPtr condition, std::vector<ExprPtr>& out) {
    if (condition->kind == ExprKind::kAnd) {
        for (ExprPtr& child : condition->children) split_conjunction(std::move(child), out);
        return;
    }
    out.push_back(std::move(condition));
}

void collect_columns(const Expr& expr, std::set<ColumnId>& out) {
    std::vector<const SubqueryCall*> subqueries;
    walk(expr, [&](const Expr& node) {
        if (node.kind == ExprKind::kColumn) out.insert(node.column());
        if (node.kind == ExprKind::kSubquery) subqueries.push_back(&node.get<SubqueryCall>());
    });
    for (const SubqueryCall* subquery : subqueries) out.merge(free_columns(*subquery->plan));
    // A comparison names the subquery's own columns too; those are not read from outside.
    for (const SubqueryCall* subquery : subqueries)
        for (const ColumnId own : subquery->columns) out.erase(own);
}

std::set<ColumnId> columns_read_by(const Expr& expr) {
    std::set<ColumnId> read;
    collect_columns(expr, read);
    return read;
}

bool reads_no_columns(const Expr& expr) {
    if (!contains_kind(expr, ExprKind::kSubquery)) return !contains_kind(expr, ExprKind::kColumn);
    return columns_read_by(expr).empty();
}

bool reads_any_of(const Expr& expr, const std::set<ColumnId>& columns) {
    return std::ranges::any_of(columns_read_by(expr),
                               [&](ColumnId id) { return columns.contains(id); });
}

bool reads_only(const Expr& expr, const std::set<ColumnId>& columns) {
    const std::set<ColumnId> read = columns_read_by(expr);
    return !read.empty() && std::ranges::includes(columns, read);
}

int leftmost_location(const Expr& expr) {
    int first = -1;
    walk(expr, [&](const Expr& node) {
        if (node.location >= 0 && (first < 0 || node.location < first)) first = node.location;
    });
    return first;
}

const Expr* find_kind(const Expr& expr, std::initializer_list<ExprKind> kinds) {
    const Expr* found = nullptr;
    walk(expr, [&](const Expr& node) {
        if (!found && std::ranges::count(kinds, node.kind) > 0) found = &node;
    });
    return found;
}

bool contains_kind(const Expr& expr, ExprKind kind) {
    return any_node(expr, [&](const Expr& node) { return node.kind == kind; });
}

/// Concatenating text with another type is as volatile as converting that type to text.
static Volatility volatility_of_call(const Expr& call) {
    constexpr Oid kTextAndAny = 2003, kAnyAndText = 2004;
    const FunctionSpec& spec = *call.call().function->spec;
    if (spec.oid != kTextAndAny && spec.oid != kAnyAndText) return spec.volatility;
    return text_conversion_volatility(call.children[spec.oid == kTextAndAny]->type.oid,
                                      type_oid::kText);
}

Volatility volatility_of(const Expr& expr) {
    Volatility worst = Volatility::kImmutable;
    auto raise = [&](Volatility to) {
        if (to == Volatility::kVolatile || worst == Volatility::kImmutable) worst = to;
    };
    walk(expr, [&](const Expr& node) {
        switch (node.kind) {
            case ExprKind::kFunction:
                raise(volatility_of_call(node));
                break;
            case ExprKind::kAnyAll:
                raise(node.get<AnyAllCall>().comparison->spec->volatility);
                break;
            case ExprKind::kSetFunction:
                raise(node.get<const SetFunction*>()->spec->volatility);
                break;
            case ExprKind::kInOut:
                raise(text_conversion_volatility(node.children.front()->type.oid, node.type.oid));
                break;
            case ExprKind::kField:
                if (node.get<FieldRef>().sharing != FieldRef::Sharing::kNone)
                    raise(Volatility::kVolatile);
                break;
            case ExprKind::kLetValue:
                raise(Volatility::kVolatile);
                break;
            case ExprKind::kSubquery:
                if (worst == Volatility::kImmutable) worst = Volatility::kStable;
                break;
            default:
                break;
        }
    });
    return worst;
}

bool is_volatile(const Expr& expr) {
    return volatility_of(expr) == Volatility::kVolatile;
}

Expr::~Expr() {
    destroy_if_deep(children);
}

bool same_expr(const Expr& left, const Expr& right) {
    frequent_stop_point();
    if (left.kind != right.kind || left.type != right.type ||
        left.payload.index() != right.payload.index())
        return false;
    // How a cast was written makes no difference.
    bool cast = left.kind == ExprKind::kRelabel || left.kind == ExprKind::kInOut;
    return std::ranges::equal(left.children, right.children, same_or_null) &&
           (cast || std::visit(SamePayload{right}, left.payload));
}

}  // namespace aerolith
