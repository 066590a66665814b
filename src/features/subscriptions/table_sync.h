#pragma once

#include "features/subscriptions/worker_session.h"

namespace aerolith {

/// Copies the published rows of `table` in one transaction, which also stores the position of the copy.
/// REQUIRES: `session` is that of a SubscriptionWorker, and the subscription applies no changes meanwhile.
Status synchronize_table(const SubscriptionRecord& subscription, Oid table, SessionContext& session,
                         SessionTransaction& transaction, StatementRunner& runner);

}  // namespace aerolith
