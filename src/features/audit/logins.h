#pragma once

#include "session/instance.h"

// Throttles and audits logins, for every protocol. `asked` needs the user, the database and the client's address.
namespace aerolith {

/// Must be called with the outcome of each check of a credential, before the client learns it. Returns that outcome, or
/// 28000 whatever the outcome while this user is throttled at this address. Records a failure in the audit log;
/// Instance::start_session() records the successes. Thread-safe; may wait for a commit.
Status admit_login(Instance& instance, const SessionOptions& asked, Status authenticated);

}  // namespace aerolith
