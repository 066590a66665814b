#pragma once

#include "jobs/durable_job.h"
#include "replication/stream/change_stream.h"

// Helpers for the jobs that follow the change stream indefinitely: changefeeds and incremental views.
namespace aerolith {

class CatalogView;
class SessionContext;

/// The plugin name of the jobs' slots. No output plugin has it, so clients can neither create nor read such a slot.
inline constexpr std::string_view kJobSlotPlugin = "aerolith";
/// The maximum number of changefeed jobs, and of view jobs, in a cluster. Each has a thread and a session.
inline constexpr std::size_t kMaxStreamJobs = 100;

/// Returns the definition of the slot of the job with this number.
SlotDefinition job_slot(std::uint64_t job, Oid database);
/// Drops a job's slot even if the session has been cancelled. After a failure, the feature slot_cleanup drops it.
/// REQUIRES: the session has released the slot.
void drop_job_slot(std::uint64_t job, SessionContext& session);
/// Returns a reader of the transactions after `position`, even if this node has not applied that timestamp yet.
Result<std::unique_ptr<ChangeReader>> read_changes_after(AcquiredSlot& slot, Timestamp position);

/// Durably applies `change` to the job's row. Fails with 57014 if the job was paused, cancelled or taken over.
Status update_running_job(DurableJob& job, CatalogView& session, CancelToken* cancel,
                          const std::function<void(StoredJob&)>& change);
/// Stores a checkpoint. Unlike DurableJob::save(), fails unless the checkpoint is durable.
Status save_stream_progress(DurableJob& job, CatalogView& session, std::string progress);
/// Fails with 57014 if the job was paused, cancelled or taken over. Keeps no lock. REQUIRES: a transaction is open.
Status check_job_runs(const DurableJob& job, CatalogView& session);

/// Cancels a paused job whose object has been dropped. A running job notices that itself.
Status cancel_obsolete_job(const StoredJob& job, NodeStorage& storage, CancelToken& cancel);

/// Returns whether a later attempt may succeed without any change of definitions or data.
bool is_transient_stream_error(const Error& failure);
/// Sleeps. Fails if the session is cancelled.
Status rest_job(std::chrono::milliseconds duration, CatalogView& session);

}  // namespace aerolith
