#include "session/monitor/stop_privilege.h"

#include "catalog/authority.h"
#include "session/session_function.h"
#include "session/state/statement_support.h"

namespace aerolith {

namespace {

template <CancelReason reason>
Result<Value> stop_session(SessionContext& session, const std::vector<Value>& arguments) {
    ClusterSessions& sessions = session.parts().cluster_sessions;
    const auto process_id = arguments[0].as<std::int32_t>();
    if (auto found = sessions.find(process_id, session.cancel_token())) {
        TRY(check_may_stop(session, found->role, reason));
        TRY(check_may_stop_at_its_node(process_id, *session.parts().storage));
        if (sessions.stop(process_id, reason, session.cancel_token())) return Value::boolean(true);
    }
    warn(error(SqlState::kWarning, "PID {} is not a PostgreSQL backend process", process_id),
         session);
    return Value::boolean(false);
}

constexpr FunctionSpec kSignalFunctions[] = {
    volatile_call<stop_session<CancelReason::kAdministrator>>(
        2096, "pg_terminate_backend(integer, bigint = 0) -> boolean"),
    volatile_call<stop_session<CancelReason::kUserRequest>>(
        2171, "pg_cancel_backend(integer) -> boolean"),
};

}  // namespace

std::span<const FunctionSpec> signal_functions() {
    return kSignalFunctions;
}

}  // namespace aerolith
