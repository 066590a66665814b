#pragma once

#include <algorithm>
#include <optional>
#include <set>

#include "catalog/descriptors.h"
#include "planner/logical/expr.h"

namespace aerolith {

/// Returns the expression below any binary-coercible casts.
inline const Expr& strip_relabels(const Expr& expr) {
    const Expr* inner = &expr;
    while (inner->kind == ExprKind::kRelabel) inner = inner->children.front().get();
    return *inner;
}

/// Returns the equivalent comparison with its operands swapped, such as > for <. Other kinds are returned unchanged.
inline OperatorSpec::Kind mirrored(OperatorSpec::Kind kind) {
    using Kind = OperatorSpec::Kind;
    if (kind == Kind::kLess) return Kind::kGreater;
    if (kind == Kind::kLessEqual) return Kind::kGreaterEqual;
    if (kind == Kind::kGreater) return Kind::kLess;
    return kind == Kind::kGreaterEqual ? Kind::kLessEqual : kind;
}

inline bool is_integer_type(Oid type) {
    return type == type_oid::kInt2 || type == type_oid::kInt4 || type == type_oid::kInt8;
}

inline bool is_datetime_type(Oid type) {
    return type == type_oid::kDate || type == type_oid::kTimestamp ||
           type == type_oid::kTimestamptz;
}

/// Returns whether equal values of the type are always identical. False for numeric, where 1.0 equals 1.00.
bool equality_implies_identity(Type type);

/// Returns the elements of an array that are not NULL, or nullopt unless all are constants. Sets
/// `has_null`, if given, when an element is NULL.
std::optional<std::vector<Value>> constant_elements(const Expr& list, bool* has_null = nullptr);

/// Returns the number of elements of an array, or PostgreSQL's guess of 10 if it is not known.
double estimated_length(const Expr& array);

/// A row comparison such as (a, b) < (x, y), split as the binder expands it: into its first pair and the remaining
/// pairs.
struct RowComparisonStep {
    const Expr* strict;  ///< the comparison of the first pair, a < x, which decides if they differ
    const Expr* rest;    ///< the comparison of the remaining pairs
};
/// Splits a row comparison into its first pair and the rest. Returns nullopt if `condition` is not a row comparison of
/// two or more pairs.
std::optional<RowComparisonStep> row_comparison_step(const Expr& condition);

/// Returns whether values of the two types compare like the signed integers that they are stored as.
inline bool compare_as_integers(Oid left, Oid right) {
    if (is_integer_type(left) && is_integer_type(right)) return true;
    return left == right && (left == type_oid::kDate || left == type_oid::kTime ||
                             left == type_oid::kTimestamp || left == type_oid::kTimestamptz);
}

/// Returns whether the columns `numbers` include all columns of a valid, non-partial unique index of `table`.
bool includes_unique_key(const RelationDescriptor& table, const std::set<std::int16_t>& numbers);

/// For a subnet test (<<, <<=, >> or >>=), returns the position of the contained operand. Returns nullopt for other
/// conditions.
std::optional<std::size_t> subnet_side(const Expr& condition);

/// Returns whether the expression has the same value for a row wherever and however often the plan evaluates it: it is
/// not volatile, and its subqueries are uncorrelated and have no side effects.
bool is_movable(const Expr& expr);

}  // namespace aerolith
