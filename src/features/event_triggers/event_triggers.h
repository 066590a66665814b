#pragma once

#include <functional>

#include "common/result.h"
#include "features/event_triggers/event_rows.h"

namespace aerolith {

class RoutineCalls;
class SessionContext;
class SessionTransaction;

/// Calls `run` to execute a DDL statement, and fires the event triggers around it. Returns the result of `run`.
Result<std::string> with_event_triggers(const ast::Statement& statement, SessionContext& session,
                                        SessionTransaction& transaction, RoutineCalls& routines,
                                        const std::function<Result<std::string>()>& run);

/// Fires the login triggers of a new session, if its database has any, in a transaction of their own.
Status fire_login_triggers(SessionContext& session, SessionTransaction& transaction,
                           RoutineCalls& routines);

}  // namespace aerolith
