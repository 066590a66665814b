#include "features/support/stream_jobs.h"

#include "session/state/stream_access.h"

namespace aerolith {

SlotDefinition job_slot(std::uint64_t job, Oid database) {
    return {job_slot_name(job), std::string(kJobSlotPlugin), database};
}

void drop_job_slot(std::uint64_t job, SessionContext& session) {
    if (session.cancel_token().reason() == CancelReason::kShutdown) return;
    CancelToken never;
    (void)change_stream(session).drop_slot(job_slot(job, session.database()).name,
                                           {session.process().id, session.database(), never});
}

Result<std::unique_ptr<ChangeReader>> read_changes_after(AcquiredSlot& slot, Timestamp position) {
    std::unique_ptr<ChangeReader> reader = TRY(slot.read(end_lsn(position)));
    while (reader->resolved() < position)
        if (!TRY(reader->next_transaction(position)))
            TRY(reader->wait(std::chrono::milliseconds(10)));
    return reader;
}

Status update_running_job(DurableJob& job, CatalogView& session, CancelToken* cancel,
                          const std::function<void(StoredJob&)>& change) {
    const std::uint64_t number = job.stored().record.number;
    const auto update = [&](std::optional<StoredJob>& found) -> Status {
        if (!found || found->claim != job.stored().claim ||
            found->record.state != JobState::kRunning)
            return error(SqlState::kQueryCanceled, "job {} no longer runs on this node", number);
        change(*found);
        return {};
    };
    return JobTable(session.storage().transactions()).change(number, update, cancel);
}

Status save_stream_progress(DurableJob& job, CatalogView& session, std::string progress) {
    return update_running_job(job, session, &session.cancel_token(), [&](StoredJob& stored) {
        stored.progress = progress;
        stored.record.done = job.shown().record().done;
        stored.idle_claims = 0;
    });
}

Status check_job_runs(const DurableJob& job, CatalogView& session) {
    Transaction& transaction = session.transaction();
    const SavepointId before = transaction.mark_statement();
    Status runs = job.guard(transaction);
    transaction.undo_statement(before);
    return runs;
}

bool is_transient_stream_error(const Error& failure) {
    constexpr std::string_view kPrefixes[] = {"08", "40", "53", "55006", "55P03", "57P", "58"};
    return std::ranges::any_of(kPrefixes, [&](std::string_view prefix) {
        return sqlstate_code(failure.state()).starts_with(prefix);
    });
}

Status rest_job(std::chrono::milliseconds duration, CatalogView& session) {
    Event never;
    (void)wait(never, Deadline::after(duration), &session.cancel_token());
    return session.cancel_token().check();
}

Status cancel_obsolete_job(const StoredJob& job, NodeStorage& storage, CancelToken& cancel) {
    const auto end = [](std::optional<StoredJob>& found) {
        if (found && !found->record.has_ended()) found->record.state = JobState::kCancelling;
        return Status();
    };
    return JobTable(storage.transactions()).change(job.record.number, end, &cancel);
}

}  // namespace aerolith
