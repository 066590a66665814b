#pragma once

#include "ddl/statement_context.h"

// The definitions of tables that are partitioned by time; see docs/guides/time-series.md.
namespace aerolith {

/// Validates the options partition_interval, drop_after and cold_after of a complete descriptor.
Status check_time_options(const RelationDescriptor& table);

/// Gives a partition that an insert creates the placement and sharding of its parent, and no privileges of its own.
void adopt_parent_storage(RelationDescriptor& partition, const RelationDescriptor& parent);

/// Returns the partition of `table` for the time `key`, or null if it has none. REQUIRES: the table has a time_key().
RelationPtr find_time_partition(const RelationDescriptor& table, const Value& key,
                                const Catalog& catalog);
/// Like find_time_partition(), but creates a missing partition as the table's owner. Its bounds are multiples of the partition
/// interval, as far as the other partitions allow. Other transactions that create one wait until this one ends, but readers and
/// other writers do not. Returns null for a key that no range can hold, or if the table no longer has an interval.
Result<RelationPtr> ensure_time_partition(Oid table, const Value& key, StatementContext& context);

/// Turns an ordinary table into one that is partitioned by the range of `column`, and moves its rows to new partitions.
/// REQUIRES: the current role owns the table, which is locked in ACCESS EXCLUSIVE mode.
Status partition_by_time(const RelationPtr& table, std::string_view column,
                         std::string_view interval, StatementContext& context);

/// Moves the rows of a cold partition back into the store, as its owner. Does nothing if it is not cold, or no longer exists.
/// Readers continue with the objects until the transaction commits.
Status thaw_partition(Oid partition, StatementContext& context);

}  // namespace aerolith
