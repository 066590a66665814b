#pragma once

#include "executor/context.h"

namespace aerolith {

/// Returns the OpenFragment::view with which other nodes can run the scans of `scope` for the statement. Returns nullopt
/// if they cannot.
Result<std::optional<std::string>> export_view(const ParallelScope& scope, ExecContext& context);

/// Records for a serializable transaction that another node has run the work unit `span` of `scope`.
Status note_remote_reads(const ParallelScope& scope, const KeySpan& span, ExecContext& context);

}  // namespace aerolith
