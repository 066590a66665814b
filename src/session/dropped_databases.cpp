#include "session/dropped_databases.h"

#include "session/instance_parts.h"

namespace aerolith {

void end_sessions_of_dropped_databases(Instance::Parts& parts) {
    const auto sessions =
        parts.activities();  // first, so that the catalog is newer than each session
    if (sessions.empty()) return;
    const Result<CatalogPtr> shared = parts.catalog(kInvalidOid);
    if (!shared.ok()) return;
    for (const auto& [process_id, activity] : sessions) {
        const Oid database = activity->database;  // constant
        if ((*shared)->databases().contains(database)) continue;
        // The node's own sessions also work in databases that are being created.
        if (const std::lock_guard lock(activity->mutex); activity->options.client_address.empty())
            continue;
        const std::lock_guard lock(parts.sessions_mutex);
        if (const auto found = parts.sessions.find(process_id); found != parts.sessions.end())
            found->second.cancel->cancel(CancelReason::kAdministrator);
    }
}

}  // namespace aerolith
