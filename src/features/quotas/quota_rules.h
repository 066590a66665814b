#pragma once

#include "common/result.h"

namespace aerolith {

namespace ast {
struct Statement;
}
struct FinishedDefinition;
class QuotaMeter;
class SessionContext;

/// Returns whether the statement only removes objects, data or privileges, and so must work above a quota.
bool only_removes(const ast::Statement& statement);

/// Examines the roles, databases and tables that a DDL statement has changed. Fails with 42501 if a role other than a
/// superuser would lift or escape a storage quota. Charges the definitions and the tables that have a new owner, and
/// updates the references to a holder that was renamed or dropped. `is_removal` is only_removes() of the statement.
Status enforce_quota_rules(const FinishedDefinition& finished, bool is_removal, QuotaMeter& meter,
                           SessionContext& session);

}  // namespace aerolith
