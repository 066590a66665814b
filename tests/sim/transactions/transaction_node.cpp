#include "sim/transactions/transaction_node.h"

#include "cluster/commands/set_member.h"
#include "cluster/health/cluster_health.h"
#include "common/assert.h"
#include "runtime/fiber.h"
#include "sim/replica/sim_signatures.h"
#include "sim/transactions/cluster_changes.h"
#include "sim/transactions/lock_losing_handler.h"
#include "sim/transactions/lying_leader.h"
#include "storage/mvcc/change_tracker.h"
#include "txn/group_service/group_service.h"

namespace aerolith::sim {

void TransactionNode::wire(Runtime& runtime) {
    network_ = peers_.network_of(id(), replication.mode == ReplicationMode::kByzantine);
    // At every other node, all but the smallest transactions spill their writes and locks.
    spill_ = std::make_unique<SpillSpace>(runtime.disk, "/spill", id() % 2 ? 64u << 20 : 1u << 10);
    (void)spill_->prepare();
    ClusterTransactionsOptions options;
    options.spill = spill_.get();
    options.calls_before_lease = 0;  // the transactions lock only a few rows
    options.members = [this] {
        std::vector<RaftNode> nodes;
        for (const RaftMember& member : replica().status().configuration)
            nodes.push_back(member.id);
        return nodes;
    };
    options.map = &map_;
    options.part_bytes = part_bytes;
    rows_ = std::make_unique<NodeRows>(id(), clock_);
    changes_.emplace([](const RaftReplica&, RaftNode) { return false; });
    if (manages_cluster) create_cluster_manager();
    options.rows = rows_->sources();
    options.placement_members = [this] { return placement_members(); };
    options.shard_writes = shard_writes;
    options.times.registration = std::chrono::milliseconds(500);
    options.times.disconnection = std::chrono::milliseconds(500);
    // Some leaders drop the locks of a silent node long before its connection closes.
    if (id() % 2 == 0 && replication.mode != ReplicationMode::kByzantine)
        options.times.silence = std::chrono::milliseconds(100);
    options.timeouts.next_leader = std::chrono::milliseconds(3000);
    options.timeouts.answer = std::chrono::milliseconds(1000);
    if (replication.mode == ReplicationMode::kByzantine) options.byzantine = &replica();
    options.commit_groups = commit_groups;
    options.disabled_guard = disabled_guard;
    options.disabled_ssi_guard = disabled_ssi_guard;
    options.find_replica = [this](std::uint64_t group) { return groups().find(group); };
    Replica& log = liar ? liar->attach(replica(), *network_) : replica();
    cluster_ = std::make_unique<ClusterTransactions>(replica(), *network_, log, store(), runtime,
                                                     std::move(options));
    TransactionManagerOptions manager;
    manager.node = id();
    manager.spill = spill_.get();
    manager.rows = rows_->sources();
    if (disabled_guard != GroupGuard::kRemoteHorizon)
        manager.needed_elsewhere = [this] { return rows_->needed_elsewhere(); };
    manager_ = std::make_unique<TransactionManager>(store(), cluster_->locks(), cluster_->commits(),
                                                    clock_, manager);
}

void TransactionNode::wake_groups() {
    if (cluster_ && commit_groups > 0) cluster_->group_service().wake();
}

void TransactionNode::create_cluster_manager() {
    const auto address_of = [](RaftNode node) {
        return parse_node_address(fmt::format("127.0.0.1:{}", node)).value();
    };
    NodeConfiguration configuration{"sim", id(), id() == 1, address_of(id()), {}, replication};
    for (const RaftNode peer : first_peers())
        if (peer != id()) configuration.peers[peer] = address_of(peer);
    MembershipHost host;
    host.dial = [](const AddressBook&) {};
    host.progress_of = [this](RaftNode node) { return rows_->progress_of(node); };
    host.is_shutting_down = [](RaftNode) { return false; };
    host.key_of = SimSignatures::key_of;
    host.record_version = [](std::uint32_t) { return Status(); };
    cluster_manager_ = std::make_unique<ClusterManager>(std::move(configuration), groups(), store(),
                                                        *network_, clock_, host);
}

PlacementMembers TransactionNode::placement_members() {
    if (manages_cluster) return cluster_manager_->membership().health()->placement_members();
    ClusterHealth health;
    LabelsOfNodes labels = read_labels(store()).value();
    for (const RaftMember& member : replica().status().configuration) {
        const NodeProgress progress = rows_->progress_of(member.id);
        health.nodes[member.id] = {
            .is_reachable = member.id == id() || network_->connected(member.id),
            .is_caught_up = progress.is_caught_up,
            .has_joined = member.role != RaftRole::kSpare,
            .is_missing = progress.is_missing,
            .labels = labels[member.id]};
    }
    return health.placement_members();
}

void TransactionNode::advance_members(RaftReplica& replica, RaftNode nodes) {
    const bool needs_keys =
        replica.group() == kSystemGroup && replication.mode == ReplicationMode::kByzantine;
    for (RaftNode node = 1; needs_keys && node <= nodes; ++node) {
        if (read_member_key(store(), node).value()) continue;
        const std::string address = fmt::format("127.0.0.1:{}", node);
        const SetMember entry{node, address, MemberKey{SimSignatures::key_of(node)}};
        propose_with_approvals(replica, store(), encode_entry(entry));
    }
    MemberPlan plan;
    plan.group_members = GroupDirectory::read(store()).value().members();
    for (RaftNode node = 1; node <= nodes; ++node) {
        // The admission of a fifth node needs approvals, and so can fail.
        if (!needs_keys || node <= 4 || read_member_key(store(), node).value())
            plan.nodes.insert(node);
    }
    plan.able = placement_members().take;
    // The server disconnects a convicted node, and therefore never chooses it as the next leader.
    for (const auto& [convicted, evidence] : this->replica().evidence()) plan.able.erase(convicted);
    changes_->advance(replica, plan);
}

void TransactionNode::started() {
    SimPeers::Handlers handlers{{PeerService::kLeader, &cluster_->handler()},
                                {PeerService::kRows, &rows_->board()}};
    if (PeerHandler* quorum = cluster_->read_quorum()) handlers[PeerService::kReadQuorum] = quorum;
    if (commit_groups > 0) handlers[PeerService::kGroups] = &cluster_->group_service();
    if (loses_group_locks)
        group_handler_ = std::make_unique<LockLosingHandler>(cluster_->group_service());
    if (intercept_groups) group_handler_ = intercept_groups(cluster_->group_service());
    if (group_handler_) handlers[PeerService::kGroups] = group_handler_.get();
    if (manages_cluster) handlers[PeerService::kMembers] = &cluster_manager_->membership();
    peers_.start(id(), liar ? liar->intercept(handlers) : handlers);
    cluster_->start();
    rows_->start(scheduler_, *network_, groups(), [this] { return manager_->oldest_snapshot(); });
    if (manages_cluster) cluster_manager_->start(scheduler_);
    admit_clients();
}

void TransactionNode::invite_clients() {
    if (alive_ || running_ > 0 || replica().is_suspended()) return;
    admit_clients();
}

void TransactionNode::admit_clients() {
    // As the BackupScheduler does for the commit archive
    store().watch().discard_up_to(manager_->visible());
    store().watch().turn(commit_groups > 0);
    alive_ = true;
    start_clients_(*this);
}

void TransactionNode::end_clients() {
    alive_ = false;
    for (SessionSlot* session : sessions_) session->cancel().cancel(CancelReason::kShutdown);
}

void TransactionNode::stopping() {
    end_clients();
    if (liar) liar->detach();
    peers_.stop(id());
    cluster_->stop();
    rows_->stop();
}

void TransactionNode::stopped() {
    // The other nodes keep the scheduler busy, so a fiber that never ends would hang the simulator.
    constexpr std::size_t kMaxSteps = 2'000'000;
    for (std::size_t steps = 0; running_ > 0 || peers_.at_work(id()) > 0; ++steps)
        ASSERT(steps < kMaxSteps && scheduler_.step());
    if (cluster_manager_) cluster_manager_->stop();
    manager_.reset();
    cluster_.reset();
    cluster_manager_.reset();
    rows_.reset();
    network_.reset();
}

void TransactionNode::run(std::function<void()> body) {
    ++running_;
    Fiber::start(scheduler_, [this, body = std::move(body)] {
        body();
        --running_;
    });
}

std::unique_ptr<SessionSlot> TransactionNode::open_session() {
    auto slot = manager_->attach_session(manager_->process_id(++sessions_opened_));
    slot->set_deadlock_timeout(std::chrono::milliseconds(20));
    sessions_.push_back(slot.get());
    return slot;
}

void TransactionNode::close_session(std::unique_ptr<SessionSlot> slot) {
    std::erase(sessions_, slot.get());
}

}  // namespace aerolith::sim
