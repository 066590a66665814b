#include "session/monitor/lock_wait_log.h"

#include <fmt/ranges.h>

#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

void log_lock_wait(const LockWaitTimer::Wait& wait, const ActivityRecord& session,
                   bool with_statement, const std::vector<std::int32_t>& blockers,
                   Instance::Parts& node) {
    std::string lock = describe_lock(wait.lock, session.database);
    if (wait.other_locks > 0) lock += fmt::format(" and {} more", wait.other_locks);
    Diagnostic entry{
        .severity = Severity::kLog,
        .state = SqlState::kSuccessfulCompletion,
        .message = fmt::format("process {} {} {} after {:.3f} ms", session.process_id,
                               wait.is_acquired ? "acquired" : "still waiting for", lock,
                               std::chrono::duration<double, std::milli>(wait.duration).count())};
    if (!blockers.empty())
        entry.detail = fmt::format("Blocked by process{} {}.", blockers.size() == 1 ? "" : "es",
                                   fmt::join(blockers, ", "));
    const LogOrigin origin{session.process_id,       session.role_name,      session.database_name,
                           session.application_name, session.client_address, session.client_port,
                           session.backend_start};
    node.options.log({entry, with_statement ? std::string_view(session.query) : "", &origin});
}

void log_session_lock_waits(std::int32_t process_id, Activity& activity, bool finds_blockers,
                            Instance::Parts& node) {
    const LockWaitTimer::Waits waits = activity.lock_waits.take();
    if (waits.empty() || !activity.logs_messages) return;
    const ActivityRecord session = ActivityRecord::of(process_id, activity);
    for (const LockWaitTimer::Wait& wait : waits) {
        std::vector<std::int32_t> blockers;
        if (finds_blockers && !wait.is_acquired && &wait == &waits.back())
            blockers = node.storage->transactions().lock_manager().blockers(process_id);
        log_lock_wait(wait, session, activity.logs_statements, blockers, node);
    }
}

}  // namespace

std::unique_ptr<Service> start_lock_wait_logger(Instance::Parts& node) {
    return thread_scheduler().start_service({"lockwaits", {}, std::chrono::seconds(1)}, [&node] {
        for (const auto& [process_id, activity] : node.activities())
            log_session_lock_waits(process_id, *activity, true, node);
        return false;
    });
}

void log_ended_lock_waits(std::int32_t process_id, Activity& activity, Instance::Parts& node) {
    log_session_lock_waits(process_id, activity, false, node);
}

}  // namespace aerolith
