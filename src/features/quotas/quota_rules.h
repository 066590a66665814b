#pragma once

#include "common/result.h"

namespace aerolith {

struct FinishedDefinition;
class QuotaMeter;
class SessionContext;

/// Examines the roles, databases and tables that a DDL statement has changed. Fails with 42501 if a role other than a
/// superuser would lift or escape a storage quota. Charges the definitions and the tables that have a new owner, and
/// updates the references to a holder that was renamed or dropped.
Status enforce_quota_rules(const FinishedDefinition& finished, QuotaMeter& meter,
                           SessionContext& session);

}  // namespace aerolith
