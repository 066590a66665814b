#pragma once

#include "jobs/durable_job.h"
#include "session/instance.h"

namespace aerolith {

class SessionContext;
class SessionLog;
class SessionTransaction;

inline constexpr std::string_view kSubscriptionJob = "SUBSCRIPTION";

/// Appends a job for each enabled subscription that has none. Runs at the leader. `stored` lists all stored jobs.
Status add_subscription_jobs(std::span<const StoredJob> stored, Instance::Parts& node,
                             std::vector<std::unique_ptr<DurableJob>>& due);
/// Runs the workers of a subscription, and restarts them after errors and changes, until it is disabled or dropped.
Status resume_subscription(DurableJob& job, SessionContext& session,
                           SessionTransaction& transaction, SessionLog& log);
/// Returns the lag in microseconds of each enabled subscription, by OID. Reads this node's copy of their status.
Result<std::map<Oid, std::int64_t>> subscription_lags(TransactionManager& transactions);

}  // namespace aerolith
