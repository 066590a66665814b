#pragma once

#include "api/graphql/language/expansion.h"
#include "api/graphql/sql/row_scope.h"

// Implements the GraphQL Cursor Connections Specification. A cursor is a JSON array in base64: a fingerprint of the
// ordering, and then the sort keys of a row as text. Rows without a unique key have their position instead.
namespace aerolith::api::graphql {

struct SortKey {
    const schema::Column* column;
    bool is_descending = false, has_nulls_first = false;
};

/// The pagination and ordering arguments of a connection.
struct Page {
    static constexpr std::uint64_t kDefaultSize = 50;

    std::uint64_t size = kDefaultSize, offset = 0;
    bool is_backward = false;  ///< The query reads in reverse order.
    bool is_keyset = false;
    std::vector<SortKey> order;  ///< Total, unless it is empty for the rows of a function.
    std::string fingerprint;
    std::vector<Value> after, before;  ///< One value for each sort key, or none.
};

/// Returns the argument "first" or "last", or the default size. Fails with 22023 if it is negative.
Result<std::uint64_t> page_size(const Value* argument);
/// Reads the arguments of a connection. Fails with 22023 if they conflict, or a cursor is not from this ordering.
Result<Page> page_of(const SelectedField& selected);
/// Returns the ORDER BY clause, with a leading space, in the direction in which the query reads.
Sql order_clause(const Page& page, RowScope& rows);
/// Returns the condition for the rows before `page.before`, or for those after `page.after`. It is empty without that
/// cursor.
Sql cursor_condition(const Page& page, bool is_before, RowScope& rows);
/// Returns the cursor of a row. Null keys are nullopt.
std::string encode_cursor(const Page& page, std::span<const std::optional<std::string_view>> keys);

}  // namespace aerolith::api::graphql
