#pragma once

#include <algorithm>
#include <set>

#include "catalog/descriptors.h"
#include "planner/logical/expr.h"

namespace aerolith {

/// What is below binary-coercible casts.
inline const Expr& strip_relabels(const Expr& expr) {
    const Expr* inner = &expr;
    while (inner->kind == ExprKind::kRelabel) inner = inner->children.front().get();
    return *inner;
}

/// The comparison that says the same with its sides exchanged; other operators stay.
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

/// Whether the values compare as the signed integers that they are stored as.
inline bool compare_as_integers(Oid left, Oid right) {
    if (is_integer_type(left) && is_integer_type(right)) return true;
    return left == right && (left == type_oid::kDate || left == type_oid::kTime ||
                             left == type_oid::kTimestamp || left == type_oid::kTimestamptz);
}

/// Whether no two rows are equal in all of these columns.
inline bool includes_unique_key(const RelationDescriptor& table,
                                const std::set<std::int16_t>& numbers) {
    return std::ranges::any_of(table.indexes, [&](const IndexDescriptor& index) {
        return index.unique && index.valid && !index.predicate &&
               std::ranges::all_of(index.columns, [&](const IndexColumn& column) {
                   return column.number != 0 && numbers.contains(column.number);
               });
    });
}

}  // namespace aerolith
