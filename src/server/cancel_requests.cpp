#include "server/cancel_requests.h"

#include "common/bytes.h"
#include "runtime/timeout_scale.h"
#include "security/hash.h"
#include "security/secure_random.h"
#include "session/instance_parts.h"
#include "session/monitor/stop_privilege.h"

namespace aerolith {
namespace {

constexpr std::size_t kLongCancelKeyBytes = 32;
constexpr std::chrono::seconds kCancelForwardTimeout{2};
constexpr NodeService kForwardedCancels{"cancel_request", CancelRequests::serve};

}  // namespace

std::shared_ptr<const std::string> CancelRequests::issue_long_key(std::int32_t process_id) {
    const auto withdraw = [this, process_id](const std::string* key) {
        const std::unique_ptr<const std::string> owned(key);
        const std::lock_guard lock(mutex_);
        long_keys_.erase(process_id);
    };
    std::shared_ptr<const std::string> key(
        new std::string(secure_random_bytes(kLongCancelKeyBytes)), withdraw);
    const std::lock_guard lock(mutex_);
    long_keys_[process_id] = *key;
    return key;
}

void CancelRequests::cancel_local(std::int32_t process_id, std::string_view key) {
    const std::lock_guard lock(mutex_);
    const auto long_key = long_keys_.find(process_id);
    if (long_key == long_keys_.end()) {
        if (key.size() == 4) instance_.cancel(process_id, load_big<std::int32_t>(key.data()));
    } else if (equal_secrets(long_key->second, key)) {
        Instance::Parts& node = instance_.parts();
        const std::lock_guard sessions_lock(node.sessions_mutex);
        if (const auto session = node.sessions.find(process_id); session != node.sessions.end())
            session->second.cancel->cancel(CancelReason::kUserRequest);
    }
}

void CancelRequests::cancel(std::int32_t process_id, std::string_view key) {
    cancel_local(process_id, key);
    ClusterNode* cluster = instance_.storage().cluster();
    if (!cluster) return;
    std::string request;
    append_big(request, process_id);
    request += key;
    CancelToken never;
    for (const RaftNode other : cluster->connected_members())
        if (TransactionManager::may_belong_to(process_id, other))
            (void)cluster->network().call(
                other, PeerService::kSessions, kForwardedCancels.request(request),
                Deadline::after(kCancelForwardTimeout * failure_timeout_scale), &never);
}

Result<std::string> CancelRequests::serve(std::uint64_t, std::string_view request,
                                          Instance::Parts& node) {
    const std::lock_guard lock(node.open_mutex);
    if (!node.is_open || request.size() < 4) return std::string();
    TRY(check_may_stop_across_nodes(*node.storage));
    node.feature<CancelRequests>().cancel_local(load_big<std::int32_t>(request.data()),
                                                request.substr(4));
    return std::string();
}

Feature cancel_requests_feature() {
    return {.node_services = {kForwardedCancels}, .node_hooks = make_node_hooks<CancelRequests>};
}

}  // namespace aerolith
