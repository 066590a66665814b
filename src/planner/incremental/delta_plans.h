#pragma once

#include "planner/incremental/incremental_query.h"

namespace aerolith {

/// Returns plans whose results add up to the change of `query.input`. Each has an extra last column, which is true for
/// a row to subtract. They must run at a snapshot that includes exactly the changes, and read no older one:
///
///     delta(A join B) = delta(A) join B + (A - delta(A)) join delta(B)
///
/// An outer join also gains or loses the NULL-extended rows of A whose number of matches has become or ceased to be 0.
///
/// `changed_rows` has the number of changed rows by table OID. The plans read those rows from the CTE with that id,
/// which has the Source::columns, and a last column that is true for a deleted row. All rows of the `added` tables count as
/// inserted. Returns nullopt if so many joined tables have changed that a rebuild is cheaper.
std::optional<std::vector<LogicalPtr>> make_delta_plans(
    const IncrementalQuery& query, const std::map<Oid, std::uint64_t>& changed_rows,
    const std::set<Oid>& added);

}  // namespace aerolith
