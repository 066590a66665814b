#pragma once

#include "catalog/time_partitions.h"
#include "session/state/session_context.h"

namespace aerolith {

/// Returns the partitions of `table` that lie within `range`, oldest first. REQUIRES: the table has a time_key().
std::vector<RelationPtr> partitions_within(const RelationDescriptor& table, TimeRange range,
                                           const Catalog& catalog);

/// Returns `now`, a timestamptz, minus `age` as a time of `type`. A date or timestamp is taken in the time zone of `format`.
Result<std::int64_t> time_before(std::int64_t now, Interval age, Type type,
                                 const FormatSettings& format);

/// Waits until the incremental view contains all commits so far. Fails with 55000 if its job is paused or failing, and with
/// 25001 if the session's transaction has written, which the job could be waiting for.
Status await_view(const RelationPtr& view, SessionContext& session);

/// Drops the partitions within `range`, and returns their qualified names. If the range has no lower end, the incremental views
/// with the option keep_dropped keep their rows, and a partition stays while one of their buckets extends beyond the range.
/// The caller has checked that the current role owns the table.
Result<std::vector<std::string>> drop_partitions(Oid table, TimeRange range,
                                                 SessionContext& session);

}  // namespace aerolith
