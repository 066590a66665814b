#pragma once

#include "planner/bind/from/relations.h"

// `table TABLESAMPLE aerolith_changed_rows(handle)` reads a batch of changed rows in place of the stored ones, so that
// privileges, policies and masks apply to a watch as to any query. See replication/watches/changed_rows.h.
namespace aerolith {

/// The hidden column that identifies a row version within its batch. Reading it needs no privilege.
inline constexpr std::string_view kChangeNumberColumn = "aerolith_change_number";

/// Returns whether `ref` has the clause.
bool reads_changed_rows(const ast::RelationRef& ref);
/// Returns the table of `ref`. Fails with 42809 for any other relation, and with 0A000 in a stored definition.
Result<RelationPtr> find_changed_table(BindContext& context, const ast::RelationRef& ref);
/// Returns the call that produces the rows, without its columns.
Result<SetFunctionItem> bind_changed_rows_call(BindContext& context, const ast::RelationRef& ref,
                                               Oid table);
/// Returns the names and types of the columns that follow those of the table.
std::span<const std::pair<std::string_view, Oid>> changed_row_columns();

}  // namespace aerolith
