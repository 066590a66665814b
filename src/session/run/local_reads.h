#pragma once

#include "ddl/catalog/catalog_view.h"
#include "session/state/session_context.h"

namespace aerolith {

/// Returns true for a read-only, non-serializable transaction in a cluster with `read_from = local`. There may be no
/// leader then, so every statement that pg_dump sends must work without one.
inline bool only_reads_locally(SessionContext& session) {
    return session.settings().hot().reads_without_leader && session.storage().cluster() &&
           session.transaction().read_only() &&
           session.transaction().isolation() != IsolationLevel::kSerializable;
}

/// Begins a statement with `read_from = local`.
inline Result<Snapshot> begin_local_statement(CatalogView& session) {
    Transaction& transaction = session.transaction();
    if (transaction.fixed_snapshot()) return transaction.begin_statement();
    return transaction.begin_statement(session.storage().local_snapshot(session.cancel_token()));
}

}  // namespace aerolith
