// Fetches row locks from other nodes: for a group's new leader, and at the end of a lease.
#include "txn/group_service/group_service.h"

namespace aerolith {

void GroupService::announce_shutdown() {
    for (const RaftNode node : host_.members())
        if (node != host_.system.self())
            host_.network.send(node, PeerService::kGroups,
                               encode_fields(GroupMessage::kShuttingDown, kSystemGroup));
}

bool GroupService::is_shutting_down(RaftNode node) {
    const std::lock_guard lock(mutex_);
    const auto found = shutting_down_.find(node);
    return found != shutting_down_.end() && !found->second.passed();
}

// The node can still count as connected for a moment.
void GroupService::disconnected(RaftNode node) {
    const std::lock_guard lock(mutex_);
    if (const auto found = shutting_down_.find(node); found != shutting_down_.end())
        found->second = earlier(found->second, Deadline::after(kGroupWaitSlice));
}

void GroupService::await_lock_inheritance() {
    std::vector<std::shared_ptr<GroupLeader>> all = leaders();
    {
        const std::lock_guard lock(mutex_);
        for (const auto& [group, former] : former_leaders_) all.push_back(former.leader);
    }
    const Deadline deadline = Deadline::after(host_.system.timeouts().answer);
    while (std::ranges::any_of(all, &GroupLeader::awaits_inheritance) && !deadline.passed())
        host_.system.pause();
}

// A node that still answers pings is only slow, and gets longer attempts.
std::map<RaftNode, std::string> GroupService::ask_live_nodes(std::vector<RaftNode> nodes,
                                                             const std::string& request) {
    std::map<RaftNode, std::string> answers;
    if (const RaftNode self = host_.system.self(); std::erase(nodes, self) > 0)
        if (Result<std::string> own = called(self, request, stopping_); own.ok())
            answers[self] = std::move(*own);
    const std::chrono::milliseconds release = host_.system.timeouts().release;
    for (auto timeout = release / 2; timeout <= 2 * release && !nodes.empty(); timeout *= 2) {
        const Deadline deadline = Deadline::after(timeout);
        std::vector<PeerNetwork::Request> requests;
        for (const RaftNode node : nodes) requests.push_back({node, request});
        auto replies =
            host_.network.call_all(PeerService::kGroups, std::move(requests), deadline, &stopping_);
        for (std::size_t i = 0; i < nodes.size(); ++i)
            if (replies[i].ok()) answers[nodes[i]] = std::move(*replies[i]);
        std::erase_if(nodes, [&](RaftNode node) {
            return answers.contains(node) || !deadline.passed() ||
                   !host_.network.is_responsive(node);
        });
    }
    return answers;
}

Result<std::set<RaftNode>> GroupService::inherit_locks(GroupLeader& next) {
    const std::optional<LeaderIdentity> previous = TRY(next.predecessor());
    if (!previous) return std::set<RaftNode>();
    const auto answers = ask_live_nodes(
        {previous->node},
        encode_fields(InheritLocks::kKind, next.group(), InheritLocks{previous->first_index}));
    if (answers.empty()) return collect_locks(next, previous->node);
    // A failure would repeat for every successor, because the predecessor stays the same until one has started.
    const auto holders = decode_fields<InheritLocks::Answer>(answers.begin()->second);
    if (!holders.ok()) return collect_locks(next, previous->node);
    TRY(next.inherit(*holders));
    return std::set<RaftNode>();
}

Result<std::set<RaftNode>> GroupService::collect_locks(GroupLeader& next, RaftNode predecessor) {
    std::vector<RaftNode> gateways = host_.members();
    std::set<RaftNode> revoked(gateways.begin(), gateways.end());
    // A predecessor that hangs must not delay the failover twice.
    if (!host_.network.is_responsive(predecessor)) std::erase(gateways, predecessor);
    InheritLocks::Answer holders;
    for (const auto& [gateway, reply] :
         ask_live_nodes(std::move(gateways), encode_fields(ReportLocks::kKind, next.group()))) {
        Result<ReportLocks::Answer> claims = decode_fields<ReportLocks::Answer>(reply);
        if (!claims.ok()) continue;
        revoked.erase(gateway);
        for (ReportLocks::Claim& claim : *claims)
            if (TRY(next.is_intact(gateway, claim))) holders.push_back(std::move(claim.holder));
    }
    TRY(next.inherit(holders));
    return revoked;
}

Result<std::string> GroupService::hand_over_locks(GroupId group, std::string_view fields,
                                                  CancelToken& cancel) {
    const auto request = TRY(decode_fields<InheritLocks>(fields));
    std::vector<std::shared_ptr<GroupLeader>> candidates;
    if (auto current = leader(group)) candidates.push_back(std::move(current));
    {
        const std::lock_guard lock(mutex_);
        for (auto [each, end] = former_leaders_.equal_range(group); each != end; ++each)
            candidates.push_back(each->second.leader);
    }
    for (const auto& candidate : candidates)
        if (const auto answer = candidate->serve(request, cancel); answer.ok())
            return encode_fields(*answer);
    return no_leader_error();
}

void GroupService::expire_former_leaders() {
    const std::lock_guard lock(mutex_);
    std::erase_if(former_leaders_,
                  [](const auto& each) { return each.second.kept_until.passed(); });
}

// The locks of a gateway that does not answer are revoked, and its leases with them.
void GroupService::recall_leases() {
    std::vector<std::pair<std::shared_ptr<GroupLeader>, RecallLease>> due;
    std::vector<PeerNetwork::Request> requests;
    for (const auto& each : leaders()) {
        for (const RecallLease& recall : each->due_leases()) {
            const RaftNode gateway = recall.transaction.node;
            if (gateway != host_.system.self() && !host_.network.is_responsive(gateway)) continue;
            due.emplace_back(each, recall);
            requests.push_back({gateway, encode_fields(RecallLease::kKind, each->group(), recall)});
        }
    }
    const auto replies = groups_.client().call_nodes(std::move(requests), stopping_);
    for (std::size_t i = 0; i < due.size(); ++i) {
        if (!replies[i].ok()) continue;
        if (const auto returned = decode_fields<LeasedKeyLocks>(*replies[i]); returned.ok())
            due[i].first->end_lease(due[i].second, *returned);
    }
}

}  // namespace aerolith
