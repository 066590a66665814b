#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "common/stop_point.h"
#include "functions/function.h"
#include "types/value.h"

namespace aerolith {
namespace ast {
struct WindowDefinition;
}

/// Identifies a column of a query, regardless of which operator computes it. Unique within the query.
using ColumnId = std::uint32_t;

struct Collation;
struct Expr;
struct LogicalOp;
struct NativeFunction;    // catalog/native_code.h
struct PhysicalSubquery;  // physical/plan.h
struct QueryRecord;       // deparse/query_record.h
using ExprPtr = std::unique_ptr<Expr>;
using LogicalPtr = std::unique_ptr<LogicalOp>;

enum class ExprKind : std::uint8_t {
    kConstant,   // a constant; the payload is its Value
    kColumn,     // a column reference; the payload is its ColumnId
    kSlot,       // in physical plans: a column reference by position in the input chunk
    kParameter,  // $n of the statement, or of a correlated subquery (see ParameterRef)
    kFunction,   // a scalar function call on the children, including operators and function casts
    kAnd,
    kOr,
    kNot,
    kIsNull,
    kIsNotNull,
    kBooleanTest,  // IS [NOT] TRUE / FALSE / UNKNOWN
    kDistinct,     // IS DISTINCT FROM: the child is the equality of its two arguments
    kCase,         // CASE; children: when, then, when, then, ..., else
    kCoalesce,
    kMinMax,    // GREATEST, LEAST
    kNullIf,    // NULLIF(a, b); children: the comparison a = b, then a
    kAnyAll,    // scalar op ANY / ALL (array); children: the scalar, the array
    kInOut,     // cast through the text form
    kRelabel,   // binary-coercible cast: the same bytes under another type
    kCollate,   // COLLATE, only for deparsing; the payload is the collation's name
    kVerbatim,  // only for deparsing: prints the payload's text instead of the child
    kTypmod,    // applies a type modifier, such as the length of varchar(n)
    kArray,     // ARRAY[...]
    // Array[...]; children: the array, then the subscripts (pairs of bounds for slices)
    kSubscript,
    kRow,       // ROW(...) or a whole-row reference
    kField,     // field of a record, by position
    kSubquery,  // a scalar, EXISTS, ANY, ALL or ARRAY subquery
    kAggregate,
    kWindow,
    kGrouping,     // GROUPING(...): replaced when the grouping is planned
    kSetFunction,  // set-returning function in a select list
    kDefault,      // DEFAULT of an INSERT or UPDATE target, replaced before planning
    kArrayCast,    // an array cast; children: the array, the conversion of one element
    kElement,      // the current element, inside the second child of kArrayCast
    kLet,       // evaluates all children but the last once; the last reads them through kLetValue
    kLetValue,  // a value of the innermost enclosing kLet; its FieldRef selects which
    // Only for deparsing: name => child. Its FieldRef has the name and the position as written.
    kNamedArgument,
    kOmittedArgument,  // only for deparsing: an argument left to its default
};

enum class BooleanTestKind : std::uint8_t {
    kTrue,
    kNotTrue,
    kFalse,
    kNotFalse,
    kUnknown,
    kNotUnknown
};
enum class SubqueryKind : std::uint8_t { kScalar, kExists, kAny, kAll, kArray };

struct SortKey {
    ExprPtr expr;
    bool descending = false;
    bool nulls_first = false;
    bool ignores_collation = false;  // USING ~<~ or ~>~; used only by the binder and for deparsing

    SortKey clone() const;
};

struct ParameterRef {
    /// Identifies the parameter. Statement parameters are 0, 1, ...; those that pass outer columns to a correlated
    /// subquery start at kFirstCorrelation.
    std::uint32_t index = 0;
    // Used only by the binder; null for the default collation
    const Collation* collation = nullptr;
};
inline constexpr std::uint32_t kFirstCorrelation = 1u << 20;

struct FunctionCall {
    const ScalarFunction* function = nullptr;
    const OperatorSpec* op = nullptr;  // set if the call was written as an operator
    bool is_cast = false;              // the call implements a cast and is printed as one
    bool implicit = false;             // a cast the user did not write
    bool variadic_array = false;       // called with VARIADIC array
    bool sql_syntax = false;           // written as EXTRACT(... FROM ...) and the like
};

struct AggregateCall {
    const AggregateFunction* function = nullptr;
    bool distinct = false;
    bool star = false;
    std::vector<SortKey> order;
    ExprPtr filter;
    /// With `distinct`: rows are duplicates if their `order` keys are equal, even if their arguments differ.
    bool is_distinct_by_order = false;
};

struct SubqueryCall {
    SubqueryKind kind = SubqueryKind::kScalar;
    // Shared between copies; after binding, only the rewriter that owns the tree may change it
    std::shared_ptr<LogicalOp> plan;
    std::vector<ColumnId> columns;  // the subquery's output columns
    /// For ANY and ALL: the comparison of the left operands (the node's children) with the subquery's output `columns`.
    ExprPtr comparison;
    std::shared_ptr<const QueryRecord> record;  // set only when binding for deparsing
};

struct WindowFrameBound {
    enum class Kind : std::uint8_t {
        kUnboundedPreceding,
        kPreceding,
        kCurrentRow,
        kFollowing,
        kUnboundedFollowing
    } kind = Kind::kUnboundedPreceding;
    ExprPtr offset;  // the n in n PRECEDING or n FOLLOWING; equal for all rows
    /// For RANGE with an offset: the frame extends to the rows whose `key` does not go beyond `limit`, which is
    /// evaluated for the current row.
    ExprPtr key, limit;

    WindowFrameBound clone() const;
};

struct WindowSpecification {
    std::vector<ExprPtr> partition;
    std::vector<SortKey> order;
    enum class Units : std::uint8_t { kRange, kRows, kGroups } units = Units::kRange;
    WindowFrameBound start, end{WindowFrameBound::Kind::kCurrentRow, nullptr, nullptr, nullptr};
    enum class Exclusion : std::uint8_t {
        kNone,
        kCurrentRow,
        kGroup,
        kTies
    } exclusion = Exclusion::kNone;

    WindowSpecification clone() const;
    /// Calls `visit(expr)` for every expression in the window specification `self`.
    template <class Self, class F>
    static void each(Self& self, F&& visit) {
        for (auto& expr : self.partition) visit(expr);
        for (auto& key : self.order) visit(key.expr);
        for (auto* bound : {&self.start, &self.end}) {
            for (auto* expr : {&bound->offset, &bound->key, &bound->limit}) {
                if (*expr) visit(*expr);
            }
        }
    }
};

struct WindowCall {
    const AggregateFunction* aggregate = nullptr;
    const WindowFunction* function = nullptr;  // a window function; set instead of `aggregate`
    bool star = false;
    ExprPtr filter;
    const ast::WindowDefinition* syntax = nullptr;  // set only when binding for deparsing
    std::unique_ptr<WindowSpecification> window;    // null once the call belongs to a LogicalWindow
};

struct RowCall {
    std::vector<std::string> names;
    std::string alias;  // for a whole-row reference: the table's alias
    /// The index of a child that makes the whole row NULL if it is NULL, as for an unmatched row of an outer join. It
    /// is either a field that is never NULL in an existing row, or an extra child after the fields. -1 if the row is
    /// never NULL.
    std::ptrdiff_t existence = -1;
    // Per field: true for an untyped literal, which is text unless coerced later
    std::vector<bool> literals;
};

struct FieldRef {
    std::size_t position = 0;
    std::string name = {};  // only for printing
    // Used only by the binder; null for the default collation
    const Collation* collation = nullptr;
    /// For SET (a, b) = (SELECT ...) with a query that must not run twice: the first assignment (kKeeps) saves the row
    /// in WorkerState::assigned_row, and the others (kReuses) read it from there instead of evaluating their child.
    enum class Sharing : std::uint8_t { kNone, kKeeps, kReuses } sharing = Sharing::kNone;
};

struct AnyAllCall {
    const ScalarFunction* comparison = nullptr;
    const OperatorSpec* op = nullptr;
    bool all = false;
};

/// One node of a bound expression: its kind, result type, children and kind-specific payload.
struct Expr {
    ExprKind kind = ExprKind::kConstant;
    /// Used only by the binder: Collations has rewritten the node, and has derived `collation` (null for the default).
    bool is_collated = false;
    Type type;
    int location = -1;
    const Collation* collation = nullptr;
    std::vector<ExprPtr> children;
    using Payload =
        std::variant<std::monostate, Value, ColumnId, ParameterRef, FunctionCall, AggregateCall,
                     SubqueryCall, WindowCall, AnyAllCall, RowCall, FieldRef, BooleanTestKind,
                     const SetFunction*, bool, std::shared_ptr<const PhysicalSubquery>>;
    Payload payload;

    Expr() = default;
    Expr(ExprKind kind, Type type, int location = -1)
        : kind(kind), type(type), location(location) {}
    Expr(Expr&&) = default;
    Expr& operator=(Expr&&) = default;
    ~Expr();

    template <class T>
    T& get() {
        return std::get<T>(payload);
    }
    template <class T>
    const T& get() const {
        return std::get<T>(payload);
    }
    const Value& value() const { return std::get<Value>(payload); }
    ColumnId column() const { return std::get<ColumnId>(payload); }
    const FunctionCall& call() const { return std::get<FunctionCall>(payload); }
    bool is_constant() const { return kind == ExprKind::kConstant; }
    bool is_null_constant() const { return is_constant() && value().is_null(); }
    bool is_non_null_constant() const { return is_constant() && !value().is_null(); }

    ExprPtr clone() const;
};

ExprPtr make_constant(Value value, int location = -1);
ExprPtr make_column(ColumnId column, Type type, int location = -1);
ExprPtr make_expr(ExprKind kind, Type type, std::vector<ExprPtr> children, int location = -1,
                  Expr::Payload payload = {});
ExprPtr make_function_call(FunctionCall call, Type type, std::vector<ExprPtr> arguments,
                           int location = -1);

ExprPtr clone_or_null(const ExprPtr& expr);
/// Returns deep copies. Null expressions stay null.
std::vector<ExprPtr> clone_all(const std::vector<ExprPtr>& exprs);
template <class Item>
std::vector<Item> clone_all(const std::vector<Item>& items) {
    std::vector<Item> copies;
    copies.reserve(items.size());
    for (const Item& item : items) copies.push_back(item.clone());
    return copies;
}

/// Returns the operator of a call that was written as one, and null for any other expression.
inline const OperatorSpec* called_operator(const Expr& expr) {
    return expr.kind == ExprKind::kFunction ? expr.call().op : nullptr;
}

inline bool is_equality_call(const Expr& expr) {
    const OperatorSpec* op = called_operator(expr);
    return op && op->kind == OperatorSpec::Kind::kEqual;
}

inline bool is_call_of(const Expr& expr, Oid function) {
    return expr.kind == ExprKind::kFunction && expr.call().function->spec->oid == function;
}

/// Returns the function of an extension that the expression calls, and null for any other expression.
const NativeFunction* called_native(const Expr& expr);

/// Returns the AND of all conditions, flattening nested ANDs. Returns `true` for an empty list.
ExprPtr conjunction(std::vector<ExprPtr> conditions);
/// Returns pointers to the expressions, which `conditions` still owns.
std::vector<const Expr*> condition_list(const std::vector<ExprPtr>& conditions);
/// Appends the conjuncts of `condition`.
void split_conjunction(ExprPtr condition, std::vector<ExprPtr>& out);

/// Calls `visit` for every node in pre-order. Includes the expressions inside aggregate and window calls, but not the
/// plans of subqueries.
template <class F>
void walk(const Expr& expr, F&& visit) {
    frequent_stop_point();
    visit(expr);
    for (const ExprPtr& child : expr.children) {
        if (child) walk(*child, visit);
    }
    if (auto* aggregate = std::get_if<AggregateCall>(&expr.payload)) {
        for (const SortKey& key : aggregate->order) walk(*key.expr, visit);
        if (aggregate->filter) walk(*aggregate->filter, visit);
    } else if (auto* subquery = std::get_if<SubqueryCall>(&expr.payload)) {
        if (subquery->comparison) walk(*subquery->comparison, visit);
    } else if (auto* window = std::get_if<WindowCall>(&expr.payload)) {
        if (window->filter) walk(*window->filter, visit);
        if (window->window)
            WindowSpecification::each(*window->window,
                                      [&](const ExprPtr& inner) { walk(*inner, visit); });
    }
}

/// Returns whether `test` holds for one of the nodes that walk() visits.
template <class F>
bool any_node(const Expr& expr, F&& test) {
    bool found = false;
    walk(expr, [&](const Expr& node) { found = found || test(node); });
    return found;
}

/// Returns the first node in the order of walk() that is of one of these kinds, or null.
const Expr* find_kind(const Expr& expr, std::initializer_list<ExprKind> kinds);

/// Calls `visit(ExprPtr&)` for every node in post-order; `visit` may replace the node. Covers the same nodes as walk().
template <class F>
void rewrite(ExprPtr& expr, F&& visit) {
    frequent_stop_point();
    for (ExprPtr& child : expr->children) {
        if (child) rewrite(child, visit);
    }
    if (auto* aggregate = std::get_if<AggregateCall>(&expr->payload)) {
        for (SortKey& key : aggregate->order) rewrite(key.expr, visit);
        if (aggregate->filter) rewrite(aggregate->filter, visit);
    } else if (auto* subquery = std::get_if<SubqueryCall>(&expr->payload)) {
        if (subquery->comparison) rewrite(subquery->comparison, visit);
    } else if (auto* window = std::get_if<WindowCall>(&expr->payload)) {
        if (window->filter) rewrite(window->filter, visit);
        if (window->window)
            WindowSpecification::each(*window->window,
                                      [&](ExprPtr& inner) { rewrite(inner, visit); });
    }
    visit(expr);
}

/// Adds the columns that `expr` reads to `out`, including the outer columns that its subqueries reference.
void collect_columns(const Expr& expr, std::set<ColumnId>& out);
std::set<ColumnId> columns_read_by(const Expr& expr);
bool reads_no_columns(const Expr& expr);
bool reads_any_of(const Expr& expr, const std::set<ColumnId>& columns);
/// Returns whether the expression reads at least one of the columns, and no other.
bool reads_only(const Expr& expr, const std::set<ColumnId>& columns);
/// Returns the smallest source location in the expression, or -1 if none is known.
int leftmost_location(const Expr& expr);
bool contains_kind(const Expr& expr, ExprKind kind);
/// Returns the highest volatility of any node in the expression. Subqueries count as stable; their plans are not
/// inspected.
Volatility volatility_of(const Expr& expr);
bool is_volatile(const Expr& expr);
/// Returns whether two expressions are structurally equal, and so compute the same value from the same input.
bool same_expr(const Expr& left, const Expr& right);
bool same_window(const WindowSpecification& left, const WindowSpecification& right);

/// Returns whether a function call passes an array to VARIADIC "any". Its kernel expects one argument per element.
inline bool spreads_array(const Expr& call) {
    return call.call().variadic_array &&
           call.call().function->signature.variadic_element == type_oid::kAny;
}

}  // namespace aerolith
