#pragma once

#include "executor/foreign_keys/foreign_keys.h"
#include "session/deferred_checks.h"

namespace aerolith {

/// The InternalQueries of a session, with the checks that they have deferred until the end of the transaction.
class SessionConstraints : public InternalQueries {
  public:
    virtual DeferredChecks& deferred() = 0;
    /// Runs the queued checks of constraints that are no longer deferred. With `all`, at the end of the transaction,
    /// runs every queued check.
    virtual Status settle_deferred(bool all) = 0;
    /// Discards the checks that have not run.
    virtual void end_transaction() = 0;
};

}  // namespace aerolith
