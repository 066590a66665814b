#include "session/monitor/stop_privilege.h"

#include "catalog/authority.h"
#include "ddl/statement_context.h"
#include "txn/byzantine/node_organizations.h"
#include "txn/node/cluster_node.h"
#include "txn/node/node_storage.h"
#include "txn/transaction_manager.h"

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

Status check_may_stop_across_nodes(NodeStorage& storage) {
    const ClusterNode* cluster = storage.cluster();
    if (!cluster || cluster->replica().replication() != ReplicationMode::kByzantine) return {};
    if (TRY(read_node_organizations(storage.store())).empty()) return {};
    return error(SqlState::kInsufficientPrivilege,
                 "permission denied to cancel or terminate a session or job of another node")
        .detail(
            "In byzantine mode with organizations, each node controls its own sessions and jobs.")
        .hint("Connect to the node of the session or job, or ask that node's operator.");
}

Status check_may_stop_at_its_node(std::int32_t process_id, NodeStorage& storage) {
    const ClusterNode* cluster = storage.cluster();
    if (!cluster || TransactionManager::may_belong_to(process_id, cluster->configuration().node))
        return {};
    return check_may_stop_across_nodes(storage);
}

}  // namespace aerolith
