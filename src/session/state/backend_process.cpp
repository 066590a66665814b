#include "session/state/backend_process.h"
#include "common/clip_text.h"

namespace aerolith {

BackendProcess::BackendProcess(Instance::Parts& node, SessionOptions options, Oid database,
                               Oid role, FiberExecutor& executor, std::int32_t id)
    : node(node),
      options(std::move(options)),
      database(database),
      role(role),
      executor(executor),
      id(id),
      slot(transactions().attach_session(id)) {
    slot->set_database(database);
    slot->login_role = role;
    node.charge(use, {role, database});
    slot->locks().session_token = &slot->cancel();
    activity->options = this->options;
    activity->database = database;
    activity->role = role;
    activity->backend_start = activity->state_change = system_clock().wall_micros();
}

void BackendProcess::set_activity(std::string_view state, std::string_view query,
                                  std::int64_t transaction_start) {
    if (state == "active") NodeCounters::count(node.counters.statements);
    use.text = query;
    std::lock_guard lock(activity->mutex);
    std::int64_t now = system_clock().wall_micros();
    if (std::string_view(activity->state) != "disabled")
        activity->state = state;  // track_activities
    activity->state_change = now;
    if (!query.empty()) {
        activity->query = clip_text(query, 1024);
        activity->query_start = now;
    }
    activity->transaction_start = transaction_start;
}

}  // namespace aerolith
