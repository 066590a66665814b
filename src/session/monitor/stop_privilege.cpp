#include "session/monitor/stop_privilege.h"

#include "catalog/authority.h"
#include "ddl/statement_context.h"

namespace aerolith {

Status check_may_stop(CatalogView& session, Oid owner, CancelReason reason) {
    const bool cancels = reason == CancelReason::kUserRequest;
    const AccessChecker authority(session.catalog(), session.database());
    const Oid role = session.current_role();
    if (authority.is_superuser(role)) return {};
    if (authority.is_superuser(owner)) {
        return error(SqlState::kInsufficientPrivilege, "must be a superuser to {}",
                     cancels ? "cancel superuser query" : "terminate superuser process");
    }
    if (authority.acts_as(role, owner) || authority.acts_as(role, kSignalBackendRole)) return {};
    return error(SqlState::kInsufficientPrivilege,
                 "must be a member of the role whose {} or member of pg_signal_backend",
                 cancels ? "query is being canceled" : "process is being terminated");
}

}  // namespace aerolith
