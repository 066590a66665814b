#pragma once

#include <string>
#include <vector>

#include "catalog/descriptors.h"
#include "types/value.h"

// The two steps of row expiry. Both run in the session's transaction, as its current role, and
// ignore row security. `table` has the expiration expression; `leaf` is the table itself or one of
// its descendants. Both are locked. Rows are identified by their ctid.
namespace aerolith {

class CatalogView;
class SessionContext;
class StatementRunner;

/// Returns whether the error is caused by the values of one row, or by the code that ran for it, so that the row expiry
/// job can continue with other rows.
bool is_row_failure(const Error& failure);

struct ExpiryCandidates {
    std::vector<std::string> ctids;
    std::size_t examined = 0;
    std::string next_key;  ///< storage key at which to continue; empty at the end of the table
};

/// Reads up to `max_rows` rows of `leaf` (`table` itself, or a partition or child of it) from the storage key `start`
/// on, without locking them, and returns those that have expired. If the expiration expression of `table` fails for a
/// row, returns all rows of the same batch as candidates.
Result<ExpiryCandidates> find_expired_rows(const RelationDescriptor& table, const RelationPtr& leaf,
                                           const std::string& start, std::size_t max_rows,
                                           SessionContext& session, StatementRunner& runner);

/// Locks the rows `ctids` of `leaf` (`table` itself, or a partition or child of it), skipping rows that other
/// transactions have locked. Deletes those whose newest version has expired, with a DELETE on `table`. Returns the
/// number of rows deleted.
Result<std::uint64_t> delete_expired_rows(const RelationDescriptor& table, Oid leaf,
                                          std::span<const std::string> ctids, CatalogView& session,
                                          StatementRunner& runner);

}  // namespace aerolith
