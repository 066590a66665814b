#pragma once

#include "parser/ast/expr.h"
#include "parser/ast/sort.h"
#include "parser/ast/type_name.h"

namespace aerolith::ast {

struct SelectStatement;
struct WindowDefinition;

/// A column reference or wildcard: a, t.a, s.t.a, * or t.*.
struct ColumnRef : ExprOf<ExprKind::kColumnRef> {
    List<std::string_view> parts;  ///< The name components, excluding the star.
    bool star = false;
};

struct Constant : ExprOf<ExprKind::kConstant> {
    enum class Type : std::uint8_t {
        kNull,
        kBoolean,  ///< TRUE or FALSE; `integer` is 1 or 0.
        kInteger,  ///< An integer that fits in int4; the value is in `integer`.
        /// A fraction or an integer too wide for int4, as digits in `text`. The binder chooses int8 or numeric.
        kNumeric,
        /// A string, in `text` with escapes decoded. Its SQL type is unknown until the binder resolves it.
        kString,
        kBitString,  ///< `text` is 'b' or 'x' followed by the digits
    };
    Type type = Type::kNull;
    int integer = 0;
    std::string_view text;
};

/// A parameter reference, $n.
struct Param : ExprOf<ExprKind::kParam> {
    int number = 0;
};

/// A cast: CAST(x AS t), x::t or t 'literal'. Boolean literals are Constants, not casts.
struct TypeCast : ExprOf<ExprKind::kTypeCast> {
    const Expr* operand = nullptr;
    const TypeName* type = nullptr;
};

enum class OperatorKind : std::uint8_t {
    kPlain,  ///< An ordinary operator; `left` is null for a prefix operator.
    kAny,          ///< left op ANY (array)
    kAll,          ///< left op ALL (array)
    kDistinct,  ///< IS DISTINCT FROM; the operator name is "=".
    kNotDistinct,  ///< IS NOT DISTINCT FROM; the operator name is "=".
    kNullIf,  ///< NULLIF(left, right); the operator name is "=".
    kIn,  ///< left [NOT] IN (list); the operator name is "=" or "<>".
    kLike,  ///< [NOT] LIKE; the operator name is "~~" or "!~~".
    kILike,  ///< [NOT] ILIKE; the operator name is "~~*" or "!~~*".
    /// [NOT] SIMILAR TO; the operator name is "~" or "!~", and `right` is a call of similar_to_escape().
    kSimilar,
    kBetween,  ///< BETWEEN; Operator::list holds the two bounds.
    kNotBetween,
    kBetweenSymmetric,
    kNotBetweenSymmetric,
};

/// An operator application. As in PostgreSQL, `location` points at the operator. A long chain of one operator forms a
/// left-deep tree, so code that must handle thousands of terms should iterate over `left` instead of recursing.
struct Operator : ExprOf<ExprKind::kOperator> {
    OperatorKind op_kind = OperatorKind::kPlain;
    ObjectName name;  ///< Qualified if written as OPERATOR(schema.op).
    const Expr* left = nullptr;
    const Expr* right = nullptr;  ///< For LIKE ... ESCAPE, a call of like_escape().
    ExprList list;  ///< The elements of IN, or the two bounds of BETWEEN.
};

enum class BoolKind : std::uint8_t { kAnd, kOr, kNot };

/// AND, OR or NOT. Chains of AND and OR are flattened: a AND b AND c has three arguments.
struct BoolExpr : ExprOf<ExprKind::kBool> {
    BoolKind op = BoolKind::kAnd;
    ExprList arguments;
};

struct NullTest : ExprOf<ExprKind::kNullTest> {
    const Expr* operand = nullptr;
    bool negated = false;
};

enum class BooleanTestKind : std::uint8_t {
    kTrue,
    kNotTrue,
    kFalse,
    kNotFalse,
    kUnknown,
    kNotUnknown
};

struct BooleanTest : ExprOf<ExprKind::kBooleanTest> {
    const Expr* operand = nullptr;
    BooleanTestKind test = BooleanTestKind::kTrue;
};

struct CaseWhen {
    const Expr* condition = nullptr;
    const Expr* result = nullptr;
    int location = -1;
};

struct CaseExpr : ExprOf<ExprKind::kCase> {
    const Expr* operand = nullptr;  ///< The x in CASE x WHEN ...; null if omitted.
    List<CaseWhen> whens;
    const Expr* otherwise = nullptr;
};

struct CoalesceExpr : ExprOf<ExprKind::kCoalesce> {
    ExprList arguments;
};

struct MinMaxExpr : ExprOf<ExprKind::kMinMax> {
    bool greatest = false;
    ExprList arguments;
};

struct FunctionArgument {
    const Expr* value = nullptr;
    std::string_view name;  ///< Set for named notation (=> or :=); otherwise empty.
    int location = -1;
};

struct FunctionCall : ExprOf<ExprKind::kFunctionCall> {
    ObjectName name;
    List<FunctionArgument> arguments;
    List<SortItem> order_by;  ///< ORDER BY inside the call or in WITHIN GROUP.
    const Expr* filter = nullptr;
    const WindowDefinition* over = nullptr;
    bool within_group = false;
    bool star = false;  ///< True for a call such as count(*).
    bool distinct = false;
    bool variadic = false;  ///< The last argument is VARIADIC.
    /// True if the call was written in special SQL syntax, such as EXTRACT, SUBSTRING or AT TIME ZONE. `name` is then
    /// the implementing function, for example pg_catalog.extract.
    bool sql_syntax = false;
};

enum class SqlValueKind : std::uint8_t {
    kCurrentDate,
    kCurrentTime,
    kCurrentTimestamp,
    kLocalTime,
    kLocalTimestamp,
    kCurrentRole,
    kCurrentUser,
    kUser,
    kSessionUser,
    kCurrentCatalog,
    kCurrentSchema,
};

struct SqlValueFunction : ExprOf<ExprKind::kSqlValueFunction> {
    SqlValueKind value = SqlValueKind::kCurrentDate;
    int precision = -1;  ///< The n in current_time(n) and similar forms; -1 if absent.
};

enum class SubLinkKind : std::uint8_t { kExists, kAny, kAll, kScalar, kArray };

/// A subquery in an expression. As in PostgreSQL, `x IN (SELECT ...)` is kAny with an empty operator name, and `x NOT
/// IN (SELECT ...)` is the same node wrapped in NOT.
struct SubLink : ExprOf<ExprKind::kSubLink> {
    SubLinkKind sub_kind = SubLinkKind::kScalar;
    const Expr* test = nullptr;  ///< Left side of ANY / ALL / IN.
    ObjectName operator_name;
    const SelectStatement* query = nullptr;
};

/// ROW(...) or (a, b).
struct RowExpr : ExprOf<ExprKind::kRow> {
    ExprList fields;
    bool explicit_row = false;
};

/// ARRAY[...]. Nested brackets are ArrayExpr nodes as well.
struct ArrayExpr : ExprOf<ExprKind::kArray> {
    ExprList elements;
};

/// One step of an Indirection: .field, .*, [index], [lower:upper].
struct IndirectionStep {
    enum class Kind : std::uint8_t { kField, kStar, kIndex, kSlice };
    Kind kind = Kind::kField;
    std::string_view field;
    const Expr* lower = nullptr;  ///< Lower bound of kSlice; null if omitted.
    const Expr* upper = nullptr;  ///< Index of kIndex, or upper bound of kSlice (null if omitted).
    int location = -1;
};

struct Indirection : ExprOf<ExprKind::kIndirection> {
    const Expr* operand = nullptr;
    List<IndirectionStep> steps;
};

struct CollateExpr : ExprOf<ExprKind::kCollate> {
    const Expr* operand = nullptr;
    ObjectName collation;
};

/// GROUPING(a, b)
struct GroupingExpr : ExprOf<ExprKind::kGrouping> {
    ExprList arguments;
};

/// DEFAULT in VALUES and SET.
struct SetToDefault : ExprOf<ExprKind::kSetToDefault> {};

/// One value of a multi-column assignment, SET (a, b) = source: field number `column` out of `count`. All nodes of one
/// assignment point to the same `source`.
struct MultiAssign : ExprOf<ExprKind::kMultiAssign> {
    const Expr* source = nullptr;
    int column = 0;  ///< 1-based position in the list of assigned columns.
    int count = 0;
};

/// WHERE CURRENT OF cursor
struct CurrentOf : ExprOf<ExprKind::kCurrentOf> {
    std::string_view cursor;
};

}  // namespace aerolith::ast
