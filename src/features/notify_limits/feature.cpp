#include "session/feature.h"

#include <map>

#include "common/tenant.h"
#include "common/unmetered.h"
#include "runtime/failpoint.h"
#include "runtime/timeout_scale.h"
#include "session/instance_parts.h"
#include "session/monitor/distrusted_nodes.h"
#include "storage/encoding/fields.h"
#include "txn/journal/notification_queue.h"
#include "txn/node/cluster_node.h"

namespace aerolith {
namespace {

/// The notifications that a transaction is about to commit.
struct NotifyDemand {
    struct Channel {
        std::string name;
        std::int64_t count = 0, bytes = 0;
        void fields(auto& archive) { archive(name, count, bytes); }
    };

    Oid database = kInvalidOid;
    std::vector<Channel> channels;
    std::int64_t bytes = 0;  ///< of all channels
    /// The bytes that the sender's share is committing in other transactions, which no queue shows yet.
    std::int64_t concurrent_bytes = 0;

    /// Returns whether no sum of the sizes can overflow.
    bool is_plausible() const {
        const auto is_size = [](std::int64_t n) { return n >= 0 && n < std::int64_t{1} << 34; };
        return is_size(bytes) && is_size(concurrent_bytes) &&
               std::ranges::all_of(channels, [&](const Channel& channel) {
                   return is_size(channel.count) && is_size(channel.bytes);
               });
    }
    void fields(auto& archive) { archive(database, channels, bytes, concurrent_bytes); }
};

struct NotifyAnswer {
    bool has_room = true;
    bool is_filling = false;  ///< the node wants to be asked before every commit
    void fields(auto& archive) { archive(has_room, is_filling); }
};

NotifyAnswer answer_notify_demand(const NotifyDemand& demand, NotificationHub& hub) {
    namespace queue = notification_queue;
    std::map<const Tenant*, queue::Growth> by_tenant;
    for (const NotifyDemand::Channel& channel : demand.channels) {
        std::set<const Tenant*> copies;
        for (const auto& [tenant, unread] : hub.backlogs(demand.database, channel.name)) {
            queue::Growth& growth =
                by_tenant.try_emplace(tenant, queue::Growth{tenant, demand.concurrent_bytes})
                    .first->second;
            if (copies.insert(tenant).second) growth.bytes += channel.bytes;
            growth.bytes += channel.count * queue::kReferenceBytes;
            growth.exceeds_allowance |=
                unread + demand.bytes + demand.concurrent_bytes > queue::kListenerAllowance;
        }
    }
    std::vector<queue::Growth> growths;
    for (const auto& [tenant, growth] : by_tenant) growths.push_back(growth);
    return {queue::has_room_for(growths), queue::usage() > 0.125};
}

Result<std::string> serve_notify_demand(RaftNode, std::string_view request, Instance::Parts& node) {
    const NotifyDemand demand = TRY(decode_fields<NotifyDemand>(request));
    if (!demand.is_plausible()) return FieldReader::corrupt();
    if (is_failpoint_armed("lie.false_reports")) return encode_fields(NotifyAnswer{false, true});
    return encode_fields(answer_notify_demand(demand, node.notifications));
}

constexpr NodeService kNotifyDemands{"notify_demands", serve_notify_demand, 16 << 20};

Error notify_queue_is_full() {
    return Error(SqlState::kProgramLimitExceeded, "too many notifications in the NOTIFY queue")
        .detail(
            "The listeners of a channel would have more unread notifications than their role's "
            "part of the queue.")
        .hint(
            "Send fewer notifications at once, or end the listening sessions that stay in a "
            "transaction or do not read.");
}

/// The state that the senders of a node share. Thread-safe.
class NotifySenders final : public NodeHooks {
  public:
    explicit NotifySenders(Instance::Parts& node) : node_(node) {}

    /// Changes the bytes that `holder` is committing, and returns the previous amount.
    std::int64_t count_committing(std::uint64_t holder, std::int64_t change) {
        const Unmetered unmetered;
        const std::lock_guard lock(mutex_);
        std::int64_t& bytes = committing_[holder];
        return std::exchange(bytes, bytes + change);
    }

    /// Fails with 54000 if the queue of a node has no room. A node that does not respond is left out, and so are
    /// distrusted_nodes() nodes without room. Their listeners can lose their connections.
    Status admit(const NotifyDemand& demand, CancelToken& cancel) {
        // While all queues are nearly empty, most commits need no message.
        constexpr std::int64_t kBytesBetweenRequests = 256 * 1024;
        if (!answer_notify_demand(demand, node_.notifications).has_room)
            return notify_queue_is_full();
        ClusterNode* cluster = node_.storage->cluster();
        if (!cluster || (unreported_bytes_ += demand.bytes) < kBytesBetweenRequests) return {};
        const std::string request = kNotifyDemands.request(encode_fields(demand));
        bool is_filling = false;
        std::size_t unproven = TRY(distrusted_nodes(*node_.storage));
        for (const RaftNode other : cluster->connected_members()) {
            const Result<std::string> response = cluster->network().call(
                other, PeerService::kSessions, request,
                Deadline::after(std::chrono::seconds(1) * failure_timeout_scale), &cancel);
            TRY(cancel.check());
            if (!response.ok()) continue;
            const Result<NotifyAnswer> answer = decode_fields<NotifyAnswer>(*response);
            if (!answer.ok()) continue;
            if (!answer->has_room && unproven-- == 0) return notify_queue_is_full();
            is_filling |= answer->is_filling;
        }
        if (!is_filling) unreported_bytes_ = 0;
        return {};
    }

  private:
    Instance::Parts& node_;
    std::atomic<std::int64_t> unreported_bytes_{0};
    std::mutex mutex_;
    std::map<std::uint64_t, std::int64_t> committing_;  // by share
};

class NotifyAdmission final : public SessionHooks {
  public:
    explicit NotifyAdmission(Backend& session) : session_(session) {}

    Status before_commit(bool) override {
        const auto& sent = session_.notifications().sent();
        if (sent.empty()) return {};
        NotifyDemand demand;
        demand.database = session_.database();
        for (const auto& [channel, payload] : sent) {
            if (demand.channels.empty() || demand.channels.back().name != channel)
                demand.channels.push_back({channel});
            const std::int64_t bytes =
                notification_queue::kHeaderBytes + std::ssize(channel) + std::ssize(payload);
            ++demand.channels.back().count;
            demand.channels.back().bytes += bytes;
            demand.bytes += bytes;
        }
        end_transaction();
        const Tenant* tenant = session_.process().use.tenant.load();
        holder_ = tenant ? tenant->share.id : kInvalidOid;
        committing_bytes_ = demand.bytes;
        demand.concurrent_bytes = senders().count_committing(holder_, committing_bytes_);
        return senders().admit(demand, session_.cancel_token());
    }
    void end_transaction() override {
        if (committing_bytes_ > 0)
            senders().count_committing(holder_, -std::exchange(committing_bytes_, 0));
    }

  private:
    NotifySenders& senders() { return session_.parts().feature<NotifySenders>(); }

    Backend& session_;
    std::uint64_t holder_ = 0;
    std::int64_t committing_bytes_ = 0;
};

}  // namespace

Feature notify_limits_feature() {
    return {.node_services = {kNotifyDemands},
            .node_hooks = make_node_hooks<NotifySenders>,
            .session_hooks = make_session_hooks<NotifyAdmission, Backend>};
}

}  // namespace aerolith
