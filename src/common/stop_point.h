#pragma once

namespace aerolith {

/// A cancellation point for long loops that neither allocate nor have an EvalContext. Throws StatementFailure if the
/// running statement must be aborted. Costs a few nanoseconds; one call per 100 us of work is enough.
void stop_point();

}  // namespace aerolith
