#pragma once

#include "session/state/session_context.h"

namespace aerolith {

class Portals;
class PreparedStatements;
class SessionTransaction;

/// The session state that is available to the row source of a system view.
struct SystemViewContext {
    SessionContext& session;
    SessionTransaction& transaction;
    const PreparedStatements& prepared_statements;
    const Portals& portals;
};

}  // namespace aerolith
