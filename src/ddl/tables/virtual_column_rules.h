#pragma once

// The restrictions that PostgreSQL 18 places on virtual generated columns.

#include <span>

#include "catalog/catalog.h"
#include "catalog/generated_columns.h"

namespace aerolith {

class StatementContext;

/// Fails with 0A000 if `column` is virtual and its type or expression is user-defined. Otherwise, reading a table would
/// run its owner's code with the reader's privileges. Also rejects tableoid.
Status check_virtual_definition(const ColumnDescriptor& column, const RelationDescriptor& table,
                                StatementContext& context);

/// Fails with 0A000 if one of `columns` is virtual. `objects` is a plural for the message, such as "indexes".
Status check_none_virtual(const RelationDescriptor& table, std::span<const std::int16_t> columns,
                          std::string_view objects);

/// Fails with `state` unless both columns are stored generated columns, both virtual, or both not generated. Their
/// expressions may differ.
Status check_same_generation(const ColumnDescriptor& child, const ColumnDescriptor& parent,
                             SqlState state = SqlState::kDatatypeMismatch);

/// Makes a stored generated column of `table` virtual, for the column option by which dumps restore such columns. Fails
/// with 55000 if the column is not generated, and with 0A000 if it is shared with a parent or child, or in use.
Status make_column_virtual(ColumnDescriptor& column, const RelationDescriptor& table,
                           const Catalog& catalog);

}  // namespace aerolith
