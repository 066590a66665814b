#pragma once

#include "catalog/catalog.h"

// The equality of unique keys and of the foreign keys that reference them, where it can be user-defined.
namespace aerolith {

/// Returns whether index keys omit the values of the column; see IndexColumn::Form::kOpaque.
inline bool is_opaque(const IndexColumn& column) {
    return column.form == IndexColumn::Form::kOpaque;
}
/// Returns whether equal keys of a unique index are found by calling a user-defined comparison.
inline bool has_opaque_unique_key(const IndexDescriptor& index) {
    return index.unique && std::ranges::any_of(index.columns, is_opaque);
}

/// Returns the equality operator of the column's user-defined B-tree or hash class. Returns null if the column has no such
/// class, or the class has no such operator.
const OperatorSpec* class_equality(const IndexColumn& column, const Catalog& catalog);
/// Returns whether the operator classes of two index or partition key columns of one type have the same equality.
bool have_same_equality(const IndexColumn& left, const IndexColumn& right, const Catalog& catalog);

/// Returns the index that a foreign key relies on: the primary key if it existed first, or else the oldest that fits.
Oid supporting_index(const ConstraintDescriptor& key, const RelationDescriptor& referenced);
/// Returns the index column that defines equality for the column at `position` of a foreign or unique key, if it is
/// opaque, and otherwise null. `referenced` is the table that has the index.
const IndexColumn* opaque_key_column(const ConstraintDescriptor& key, std::size_t position,
                                     const RelationDescriptor& referenced);

}  // namespace aerolith
