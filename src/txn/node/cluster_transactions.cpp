#include "txn/node/cluster_transactions.h"
#include "storage/log/log_store.h"
#include "txn/group_service/group_service.h"
#include "txn/placement/group_placement.h"

namespace aerolith {

namespace {

/// Returns a number above any that an earlier process of this node can have used, assuming at most a million commits
/// per second.
std::uint64_t first_commit_number(Clock& clock) {
    return static_cast<std::uint64_t>(clock.wall_micros());
}

/// A transaction survives a failover only while its gateway knows all of its locks, so the gateway keeps some
/// thousand however small the limit is.
std::size_t gateway_lock_bytes(const SpillSpace* spill) {
    return spill ? std::max<std::size_t>(spill->lock_bytes(), 4u << 20) : SIZE_MAX;
}

/// A transaction that has spilled is always sent in pieces.
std::size_t piece_bytes(const ClusterTransactionsOptions& options) {
    return std::min(2 * options.part_bytes,
                    options.spill ? options.spill->transaction_bytes() : SIZE_MAX);
}

}  // namespace

ClusterTransactions::ClusterTransactions(LeadershipSource& source, PeerNetwork& network,
                                         Replica& replica, MvccStore& store, Runtime& runtime,
                                         ClusterTransactionsOptions options)
    : source_(source),
      runtime_(runtime),
      origins_(source.self()),
      service_({source, replica, store, runtime.clock, *options.map, piece_bytes(options),
                options.shard_bytes, std::move(options.placement_members), options.rows,
                options.byzantine, options.spill,
                [&network](RaftNode node, const RecallMessage& recall) {
                    network.send(node, PeerService::kLeader, encode_request(recall));
                },
                options.commit_groups, options.disabled_ssi_guard,
                options.disabled_guard == GroupGuard::kGracePeriod},
               network, options.members, options.times,
               [this](const RecallMessage& recall) { locks_.on_recall(recall); }),
      client_(source, network, service_, replica, options.timeouts, runtime.random.next()),
      locks_(client_, snapshots_, origins_, gateway_lock_bytes(options.spill), [this] { wake(); }),
      commits_(client_, snapshots_, locks_, replica, origins_, first_commit_number(runtime.clock),
               piece_bytes(options)),
      sequences_(client_) {
    if (options.byzantine) {
        quorum_ = std::make_unique<ReadQuorum>(*options.byzantine, network, runtime.random.next());
        client_.enable_byzantine_mode(*options.byzantine, *quorum_);
        byzantine_ = std::make_unique<ByzantineCommits>(commits_, client_, locks_, origins_,
                                                        *options.byzantine, store, *quorum_);
    }
    if (options.commit_groups > 0) {
        group_service_ = std::make_unique<GroupService>(CommitGroupsHost{{1, &store},
                                                                         options.disabled_guard,
                                                                         options.find_replica,
                                                                         options.members,
                                                                         store,
                                                                         network,
                                                                         runtime,
                                                                         options.spill,
                                                                         client_,
                                                                         snapshots_,
                                                                         locks_,
                                                                         commits_,
                                                                         *options.map,
                                                                         options.shard_writes,
                                                                         byzantine_.get(),
                                                                         options.catalog,
                                                                         options.calls_before_lease,
                                                                         options.notified,
                                                                         options.tenants});
        options.rows->groups = &groups();
        options.rows->journals = &group_service_->journals();
    }
    replica.set_origins(&origins_);
    source.on_change([this](const Leadership& leadership) { changed(leadership); });
}

ClusterTransactions::~ClusterTransactions() {
    stop();
}

CommitGroups& ClusterTransactions::groups() {
    return group_service_->groups();
}

void ClusterTransactions::start() {
    const Leadership now = source_.leadership();
    auto gateway = runtime_.scheduler.start_service({"gateway", {}, kMaintenanceInterval}, [this] {
        if (locks_.maintain()) return false;
        client_.pause();
        return true;
    });
    const auto if_leading = [this] {
        return (source_.leadership().leader == source_.self() ? 1 : 20) * kMaintenanceInterval;
    };
    auto leader =
        runtime_.scheduler.start_service({"leader", {}, kMaintenanceInterval, if_leading}, [this] {
            service_.maintain();
            return false;
        });
    auto shards =
        runtime_.scheduler.start_service({"leader", {}, kMaintenanceInterval, if_leading}, [this] {
            service_.maintain_shards();
            return false;
        });
    {
        std::lock_guard lock(mutex_);
        gateway_maintenance_ = std::move(gateway);
        leader_maintenance_ = std::move(leader);
        shard_maintenance_ = std::move(shards);
    }
    changed(now);
    if (group_service_) group_service_->start();
}

void ClusterTransactions::stop() {
    service_.stop();
    client_.stop();
    if (quorum_) quorum_->stop();
    if (group_service_) group_service_->stop();
    std::unique_ptr<Service> gateway, leader, shards;
    {
        std::lock_guard lock(mutex_);
        gateway = std::move(gateway_maintenance_);
        leader = std::move(leader_maintenance_);
        shards = std::move(shard_maintenance_);
    }
}

Status ClusterTransactions::place_shards(std::span<const ShardStart> starts, CancelToken& cancel) {
    Reply reply = TRY(client_.ask(PlaceShardsRequest{{}, {starts.begin(), starts.end()}}, cancel));
    TRY(client_.await_reply(reply, cancel));
    return group_service_ ? groups().await_moves(starts, cancel) : Status();
}

Status ClusterTransactions::change_placement(const PlacementChange& order, CancelToken& cancel) {
    const auto send = [&]() -> Status {
        Reply reply = TRY(client_.ask(ChangePlacementRequest{{}, order}, cancel));
        return client_.await_reply(reply, cancel);
    };
    if (!group_service_ || order.kind != PlacementChange::Kind::kAssign) return send();
    return assign_and_await(groups(), order, send, cancel);
}

// Notify the service first, because this node may have to register with itself.
void ClusterTransactions::changed(const Leadership& leadership) {
    service_.changed(leadership);
    client_.changed(leadership);
    wake();
    const std::lock_guard lock(mutex_);
    if (shard_maintenance_) shard_maintenance_->wake();
}

void ClusterTransactions::wake() {
    std::lock_guard lock(mutex_);
    if (gateway_maintenance_) gateway_maintenance_->wake();
    if (leader_maintenance_) leader_maintenance_->wake();
}

}  // namespace aerolith
