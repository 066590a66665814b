#include "server/drain.h"

#include <thread>

#include "api/api_server.h"
#include "catalog/authority.h"
#include "catalog/predefined_roles.h"
#include "server/log.h"
#include "session/instance_parts.h"
#include "txn/node/cluster_node.h"
#include "wire/wire_server.h"

namespace aerolith {

Drain::Drain(Instance::Parts& node, WireServer& wire) : node_(node), wire_(wire) {
    // A node that starts drained has never been ready.
    if (is_drained()) grace_end_ = Deadline::after({});
    poll();
}

bool Drain::is_drained() const {
    const ClusterNode* cluster = node_.storage->cluster();
    if (!cluster) return false;
    const NodeAdminState state = cluster->membership().standing(cluster->configuration().node);
    return state.draining || state.decommissioning;
}

void Drain::poll() {
    const std::chrono::milliseconds grace(
        node_.setting_files->integer("aerolith.drain_grace_period"));
    if (!node_.is_stopping && !is_drained())
        grace_end_.reset();
    else if (!grace_end_)
        grace_end_ = Deadline::after(grace);
    const bool ends_sessions = grace_end_ && grace_end_->passed();
    // Set in advance, because a drain takes effect before the next call notices it.
    node_.is_in_grace_period = grace.count() > 0 && !ends_sessions;
    if (std::exchange(is_ending_sessions_, ends_sessions) != ends_sessions)
        wire_.set_draining(ends_sessions);
}

void Drain::wait_for_clients(const api::ApiServer* api) {
    constexpr std::chrono::milliseconds kPause{5};
    node_.is_stopping = true;
    const std::chrono::milliseconds timeout(node_.setting_files->integer("aerolith.drain_timeout"));
    if (timeout.count() == 0 && !node_.is_in_grace_period) return;
    is_ending_sessions_ = false;  // the operators of a drained node must leave too
    for (poll(); !is_ending_sessions_; poll()) std::this_thread::sleep_for(kPause);
    if (timeout.count() == 0) return;
    const Deadline deadline = Deadline::after(timeout);
    while (wire_.client_session_count() > 0 || (api && api->is_busy())) {
        if (deadline.passed())
            return write_log(Severity::kWarning,
                             "rolling back the transactions that did not end within "
                             "aerolith.drain_timeout");
        std::this_thread::sleep_for(kPause);
    }
}

static bool is_operator_session(Instance::Parts& node, std::int32_t process_id) {
    Oid role = kInvalidOid;
    if (const std::lock_guard lock(node.sessions_mutex); node.sessions.contains(process_id)) {
        Activity& activity = *node.sessions.at(process_id).activity;
        const std::lock_guard inner(activity.mutex);
        role = activity.role;
    }
    const Result<CatalogPtr> catalog = node.catalog(kPostgresDatabase);
    return catalog.ok() &&
           AccessChecker(**catalog, kPostgresDatabase).acts_as(role, kOperateClusterRole);
}

Status Drain::check_may_stay(Instance::Parts& node, std::int32_t process_id) {
    // The node may have been resumed since the last poll().
    if (!node.is_stopping && (node.check_accepts_connections(RoleDescriptor()).ok() ||
                              is_operator_session(node, process_id)))
        return {};
    return Error(SqlState::kAdminShutdown, "terminating connection due to administrator command")
        .detail(fmt::format("The node is {}. The session had no open transaction.",
                            node.is_stopping ? "shutting down" : "being drained"))
        .hint("Connect again, in a cluster to another node, and repeat the last command.");
}

}  // namespace aerolith
