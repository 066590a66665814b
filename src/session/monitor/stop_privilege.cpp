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
    const bool is_superusers = authority.is_superuser(owner);
    if (!is_superusers &&
        (authority.acts_as(role, owner) || authority.acts_as(role, kSignalBackendRole)))
        return {};
    const std::string_view verb = cancels ? "cancel" : "terminate",
                           object = cancels ? "query" : "process";
    return error(SqlState::kInsufficientPrivilege, "permission denied to {} {}", verb, object)
        .detail(
            is_superusers
                ? fmt::format("Only roles with the SUPERUSER attribute may {} {} of roles with the "
                              "SUPERUSER attribute.",
                              verb, cancels ? "queries" : "processes")
                : fmt::format("Only roles with privileges of the role whose {} is being {} or with "
                              "privileges of the \"pg_signal_backend\" role may {} this {}.",
                              object, cancels ? "canceled" : "terminated", verb, object));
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
