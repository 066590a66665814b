#pragma once

#include "executor/context.h"
#include "executor/distributed/messages.h"

namespace aerolith {

/// Returns the scans whose keys the work units of `scope` divide. The scans of a partitioned join belong to the fragments
/// of its sides.
std::vector<const PhysicalScan*> divided_scans(const ParallelScope& scope);

/// Encodes the runtime filters that are published for the scans of `scope`. Leaves out a filter whose copies for `nodes`
/// nodes would be larger than the rows of its scan.
std::vector<SentFilter> export_filters(const ParallelScope& scope, std::size_t nodes,
                                       std::span<const PublishedFilter> published);

/// Returns the OpenFragment::view with which other nodes can run the scans of `scope` for the statement. Returns nullopt
/// if they cannot.
Result<std::optional<std::string>> export_view(const ParallelScope& scope, ExecContext& context);

/// Records for a serializable transaction that another node has run the work unit `span` of `scope`.
Status note_remote_reads(const ParallelScope& scope, const KeySpan& span, ExecContext& context);

}  // namespace aerolith
