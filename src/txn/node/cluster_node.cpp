#include "txn/node/cluster_node.h"

#include "cluster/groups/election_log.h"
#include "cluster/membership/cluster_version.h"
#include "cluster/membership/voter_balancer.h"
#include "cluster/rpc/tls_peer_network.h"
#include "cluster/shards/group_directory.h"
#include "cluster/shards/shard_map.h"
#include "runtime/timeout_scale.h"
#include "storage/mvcc/change_tracker.h"
#include "txn/groups/commit_groups.h"
#include "txn/groups/group_digests.h"
#include "txn/groups/group_health.h"
#include "txn/node/data_directory.h"
#include "txn/node/removal_marker.h"
#include "txn/transaction_manager.h"

namespace aerolith {

/// Returns whether `node` is the only node that can serve some range at the oldest snapshot still in use (such as the
/// archiver's), because the other replicas received the range later.
static bool is_sole_history_holder(RaftNode node, NodeRows& rows) {
    const auto serves = [at = rows.needed_elsewhere()](const RowHolder& holder) {
        return !holder.fills && holder.since <= at;
    };
    return std::ranges::any_of(*rows.placement().ranges(), [&](const PlacedRange& range) {
        const RowHolder* own = range.find(node);
        return own && serves(*own) && std::ranges::count_if(range.holders, serves) == 1;
    });
}

/// Returns whether removing `node` would leave a commit group without its rows or its quorum.
static bool is_needed_by_group(RaftNode node, const ReplicaGroups& groups,
                               const ClusterMembership& membership, MvccStore& store) {
    if (configured_commit_groups == 0) return false;
    const Result<AddressBook> nodes = membership.members();
    const Result<GroupDirectory> directory = GroupDirectory::read(store);
    if (!nodes.ok() || !directory.ok()) return true;
    std::set<RaftNode> others;
    for (const auto& [other, address] : *nodes)
        if (other != node) others.insert(other);
    for (const auto& replica : groups.all()) {
        const GroupSpec* spec = directory->find(replica->group());
        if (spec && depends_on_node(*spec, *replica, node, others)) return true;
    }
    return false;
}

namespace {

/// A node with another setting than its cluster would read and write rows in the wrong groups.
Status check_commit_groups(MvccStore& store) {
    const std::uint32_t stored = TRY(GroupDirectory::read(store)).min_groups;
    if (stored == 0 || stored == configured_commit_groups) return {};
    return error(SqlState::kConfigFileError, "the cluster was created with --commit-groups={}",
                 stored)
        .hint("Start every node with that option.");
}

constexpr RaftMillis kElectionTimeout = 400;
constexpr RaftMillis kHeartbeat = 50;
constexpr RaftMillis kRestAfter = 1000;
constexpr std::chrono::milliseconds kMaintenanceInterval{200};

PeerNetworkOptions network_options(const ClusterNodeOptions& options,
                                   const NodeConfiguration& configuration) {
    const NodeIdentity identity(options.data_directory);
    PeerNetworkOptions network;
    network.cluster = configuration.cluster;
    network.self = configuration.node;
    network.listen = configuration.listen;
    network.authority_file = identity.authority_file();
    network.certificate_file = identity.certificate_file();
    network.key_file = identity.key_file();
    network.report = options.report;
    network.replication = configuration.replication;
    network.silence *= failure_timeout_scale;
    return network;
}

}  // namespace

/// Passes Raft messages and connection events from the peer network to the replica groups.
class ClusterNode::RaftFrames final : public PeerHandler {
  public:
    RaftFrames(ReplicaGroups& groups, const ClusterMembership& membership)
        : groups_(groups), membership_(membership) {}
    void received(RaftNode from, std::string_view message) override {
        if (membership_.admitted()) groups_.receive(from, message);
    }
    void heard(RaftNode from) override { groups_.record_contact(from); }
    Result<std::string> called(RaftNode, std::string_view, CancelToken&) override {
        return Error(SqlState::kProtocolViolation,
                     "the Raft service accepts only one-way messages, not requests");
    }
    void disconnected(RaftNode node) override { groups_.disconnected(node); }

  private:
    ReplicaGroups& groups_;
    const ClusterMembership& membership_;
};

/// Fetches state from other nodes, one request at a time, on a thread that may block.
class ClusterNode::Fetches {
  public:
    explicit Fetches(Scheduler& scheduler)
        : service_(scheduler.start_service({"fetch", {}, {}}, [this] { return step(); })) {}

    void set_membership(ClusterMembership& membership) { membership_ = &membership; }
    void fetch(RaftNode from, std::string request, std::function<void(Result<std::string>)> done) {
        {
            std::lock_guard lock(mutex_);
            queue_.push_back({from, std::move(request), std::move(done)});
        }
        service_->wake();
    }

  private:
    struct Request {
        RaftNode from;
        std::string content;
        std::function<void(Result<std::string>)> done;
    };

    bool step() {
        std::vector<Request> requests;
        {
            std::lock_guard lock(mutex_);
            std::swap(requests, queue_);
        }
        for (Request& request : requests)
            request.done(membership_->fetch_state(request.from, request.content));
        return !requests.empty();
    }

    ClusterMembership* membership_ = nullptr;
    std::mutex mutex_;
    std::vector<Request> queue_;
    std::unique_ptr<Service> service_;
};

ClusterNode::ClusterNode(ClusterNodeOptions options, NodeConfiguration configuration,
                         MvccStore& store)
    : options_(std::move(options)), configuration_(std::move(configuration)), store_(store) {}

ClusterNode::~ClusterNode() {
    stop();
}

Result<std::unique_ptr<ClusterNode>> ClusterNode::open(ClusterNodeOptions options, MvccStore& store,
                                                       LogStore& log, Runtime& runtime) {
    NodeConfiguration configuration = TRY(NodeIdentity(options.data_directory).read(runtime.disk));
    std::unique_ptr<ClusterNode> node(
        new ClusterNode(std::move(options), std::move(configuration), store));
    TRY(node->start(store, log, runtime));
    return node;
}

Result<std::shared_ptr<NodeSignatures>> ClusterNode::read_signatures(Disk& disk) const {
    const NodeIdentity identity(options_.data_directory);
    SigningKey key = TRY(SigningKey::from_pem(TRY(disk.read_file(identity.key_file()))));
    auto signatures = std::make_shared<NodeSignatures>(key);
    signatures->learn(configuration_.node, key.public_key(),
                      TRY(disk.read_file(identity.certificate_file())));
    return signatures;
}

Status ClusterNode::open_groups(MvccStore& store, LogStore& log, Runtime& runtime) {
    ReplicaGroupsOptions groups;
    RaftReplicaOptions& replica = groups.replica;
    replica.raft.self = configuration_.node;
    replica.raft.election_timeout = kElectionTimeout * failure_timeout_scale;
    replica.raft.heartbeat = kHeartbeat;
    replica.quiesce_after = kRestAfter;
    replica.founder = configuration_.founder;
    replica.log_poll = options_.log_poll;
    replica.signing = {configuration_.replication, configuration_.cluster, signatures_, {}};
    replica.on_deposition = [this](std::uint64_t group, const Deposition& deposition) {
        if (!options_.report) return;
        options_.report(Severity::kWarning,
                        fmt::format("deposing node {}, the leader of group {} in term {}: {}",
                                    deposition.leader, group, deposition.term, deposition.reason));
    };
    groups.before_install = [this] {
        digests_->on_snapshot_install();
        if (options_.before_install) options_.before_install();
    };
    groups.retain_after = [this](std::uint64_t group) { return rows_->log_needed_behind(group); };
    groups.has_commit_groups = configured_commit_groups > 0;
    groups.placement = &rows_->placement();
    groups.may_lose_rows = [this](RaftNode node, RaftIndex applied) {
        return rows_->may_lose_rows(node, applied);
    };
    groups.has_only_copy = [this](RaftNode node) {
        const bool answers = node == configuration_.node || network_->connected(node);
        return rows_->placement().has_only_copy(node) ||
               is_needed_by_group(node, *groups_, *membership_, store_) ||
               (answers && is_sole_history_holder(node, *rows_));
    };
    groups.others = [this] { return connected_peers(); };
    groups.on_map = [this](const std::vector<Shard>& map) {
        if (const Status same = check_commit_groups(store_); !same.ok()) stop_node(same.error());
        options_.map->replace(map);
    };
    groups.configure = [this](RaftReplica& replica) {
        replica.set_catalog_hooks(options_.catalog);
        replica.set_notified(options_.notified);
        replica.set_on_shard_map([this] { follow_shard_map(); });
        if (replica.group() != kSystemGroup) return;
        replica.set_digest_hooks(digests_->hooks());
        replica.set_placement(&rows_->placement());
    };
    groups_ = std::make_unique<ReplicaGroups>(
        std::move(groups), store, log, runtime,
        [this](RaftNode to, std::string message) {
            network_->send(to, PeerService::kRaft, std::move(message));
        },
        [this](RaftNode from, std::string request, auto done) {
            fetches_->fetch(from, std::move(request), std::move(done));
        });
    return groups_->open();
}

DigestOptions ClusterNode::digest_options() {
    DigestOptions digests = options_.digests;
    digests.self = configuration_.node;
    digests.cluster = configuration_.cluster;
    digests.signatures = signatures_;
    digests.placed = [this] { return *rows_->placement().ranges(); };
    digests.serves = [this](const KeySpan& span, Timestamp at) {
        return rows_->placement().serves(span, at);
    };
    digests.leadership = [this] { return replica().leadership(); };
    digests.jury = [this] {
        // Standbys count, because they may be the only nodes that store a shard.
        return DigestQuorum{configuration_.replication.mode,
                            with_standbys_as_voters(replica().status().configuration)};
    };
    digests.network = network_.get();
    digests.on_differs = [this](const Error& damage) {
        if (rows_->placement().has_only_copy(configuration_.node) ||
            is_needed_by_group(configuration_.node, *groups_, *membership_, store_))
            stop_node(
                damage.clone().hint("This node stores the only copy of some rows, so it cannot "
                                    "repair itself from another node."));
        if (!options_.mark_store_corrupt || !options_.mark_store_corrupt().ok()) stop_node(damage);
        options_.restart(fmt::format("{}. {}", damage.message(), damage.diagnostic().detail));
    };
    return digests;
}

/// Map changes that are applied while the groups are being opened are handled by ReplicaGroups itself.
void ClusterNode::follow_shard_map() {
    if (!transactions_) return;
    Status followed = groups_->follow_stored_map();
    if (!followed.ok()) stop_node(followed.error());
}

RaftNode ClusterNode::leader_of(std::uint64_t group) const {
    const auto replica = groups_->find(group);
    return replica ? replica->status().leader : 0;
}

Status ClusterNode::start(MvccStore& store, LogStore& log, Runtime& runtime) {
    TRY(read_cluster_version(store));
    TRY(check_commit_groups(store));
    if (configured_commit_groups > 0 &&
        configuration_.replication.mode == ReplicationMode::kByzantine)
        return unsupported_with_commit_groups("byzantine mode");
    signatures_ = TRY(read_signatures(runtime.disk));
    PeerNetworkOptions peers = network_options(options_, configuration_);
    peers.identified = [this](RaftNode node, const TlsSubject& subject) {
        if (!subject.public_key) return;
        signatures_->learn(node, *subject.public_key, subject.certificate_pem);
        // The new key may match evidence against the node
        network_->refuse(membership_->refusals());
    };
    peers.on_replication_mismatch = [this](const Replication& others) {
        membership_->record_contact(others);
    };
    peers.on_removed = [note = RemovalMarker(runtime.disk, options_.data_directory)] {
        note.write();
    };
    peers.before_send = [this] { replica().announce_commits(); };
    network_ = std::make_unique<TlsPeerNetwork>(std::move(peers));
    fetches_ = std::make_unique<Fetches>(runtime.scheduler);
    rows_ = std::make_unique<NodeRows>(configuration_.node, *options_.map, runtime.clock);
    digests_ = std::make_unique<DigestService>(digest_options(), store, runtime);
    TRY(open_groups(store, log, runtime));
    // Not earlier: a founder has just replayed the commits that it staged in single-node mode.
    store.engine().discard_all_stagings();
    rows_->connect(store, *network_, replica());
    membership_ = std::make_unique<ClusterMembership>(configuration_, *groups_, store, *network_,
                                                      membership_host(runtime.disk));
    frames_ = std::make_unique<RaftFrames>(*groups_, *membership_);
    fetches_->set_membership(*membership_);
    parts_ =
        std::make_unique<PartService>([this](std::uint64_t group) { return groups_->find(group); },
                                      store, *network_, configuration_.node, runtime.random.next());
    ClusterTransactionsOptions transactions;
    transactions.times.silence = std::chrono::seconds(2);  // four missed pings
    for (auto* timeout : {&transactions.times.registration, &transactions.times.silence,
                          &transactions.times.disconnection, &transactions.timeouts.next_leader,
                          &transactions.timeouts.answer, &transactions.timeouts.release})
        *timeout *= failure_timeout_scale;
    transactions.map = options_.map;
    transactions.parts = parts_.get();
    transactions.shard_bytes = options_.shard_bytes;
    transactions.placement = &rows_->placement();
    transactions.rows = rows_->sources();
    if (options_.commit_record_bytes)
        transactions.part_sizes.record = *options_.commit_record_bytes;
    transactions.placement_members = [this] { return placement_members(); };
    transactions.shard_writes = options_.shard_writes;
    transactions.commit_groups = configured_commit_groups;
    transactions.find_replica = [this](std::uint64_t group) { return groups_->find(group); };
    transactions.spill = options_.spill;
    if (configuration_.replication.mode == ReplicationMode::kByzantine)
        transactions.byzantine = &replica();
    transactions.members = [this] {
        std::vector<RaftNode> nodes;
        for (const RaftMember& member : replica().status().configuration)
            nodes.push_back(member.id);
        return nodes;
    };
    transactions_ = std::make_unique<ClusterTransactions>(replica(), *network_, replica(), store,
                                                          runtime, std::move(transactions));
    network_->serve(PeerService::kRaft, *frames_);
    network_->serve(PeerService::kMembers, *membership_);
    network_->serve(PeerService::kParts, *parts_);
    network_->serve(PeerService::kDigests, *digests_);
    network_->serve(PeerService::kLeader, transactions_->handler());
    network_->serve(PeerService::kRows, rows_->handler());
    if (PeerHandler* quorum = transactions_->read_quorum())
        network_->serve(PeerService::kReadQuorum, *quorum);
    if (CommitGroups* groups = transactions_->groups()) {
        rows_->set_groups(groups);
        digests_->set_groups(groups_for_digests(*groups));
        network_->serve(PeerService::kGroups, *groups);
    }
    if (options_.sessions) network_->serve(PeerService::kSessions, *options_.sessions);
    if (options_.fragments) network_->serve(PeerService::kFragments, *options_.fragments);
    balance_ = std::make_unique<LeaderBalancer>(
        *groups_, [this](RaftNode node) { return connected(node); },
        [this](RaftNode node) { return membership_->may_lead(node); }, runtime.clock);
    network_->refuse(membership_->refusals());
    if (options_.report) elections_ = std::make_unique<ElectionLog>(*groups_, options_.report);
    groups_->start(options_.report);
    digests_->start(replica());
    TRY(network_->start());
    transactions_->start();
    const auto voters = std::make_shared<VoterBalancer>(
        replica(), *membership_, store, *network_,
        [this](RaftNode node) { return rows_->board().behind({node}).empty(); });
    maintenance_ =
        runtime.scheduler.start_service({"members", {}, kMaintenanceInterval}, [this, voters] {
            membership_->run();
            (void)voters->run();  // the next round retries
            balance_->run();
            if (elections_) elections_->summarize_other_groups();
            return false;
        });
    return {};
}

MembershipHost ClusterNode::membership_host(Disk& disk) {
    MembershipHost host;
    host.dial = [this](const AddressBook& peers) { network_->set_peers(peers); };
    host.report = options_.report;
    host.log_needs = [this] { return log_needs(); };
    host.has_written = [this](RaftNode node, RaftIndex entry) {
        return rows_->board().has_written(node, entry);
    };
    host.record_version = [this, &disk](std::uint32_t version) {
        return DataDirectory::raise_format(disk, options_.data_directory, version);
    };
    host.change_replication = [this, &disk](const Replication& next) {
        const Status changed = change_replication(next, disk);
        if (!changed.ok() && options_.report)
            options_.report(Severity::kError, changed.error().message());
    };
    return host;
}

Status ClusterNode::change_replication(const Replication& next, Disk& disk) {
    const NodeIdentity identity(options_.data_directory);
    NodeConfiguration changed = configuration_;
    changed.replication = next;
    TRY(identity.write(disk, changed));
    options_.restart(fmt::format("the replication mode has changed to \"{}\"", name_of(next.mode)));
    return {};
}

/// In byzantine mode every member is needed to confirm each log, so no group's membership is reduced.
LogNeeds ClusterNode::log_needs() const {
    LogNeeds needs;
    const bool may_differ = configuration_.replication.mode != ReplicationMode::kByzantine &&
                            !rows_->placement().is_everywhere();
    needs.commit_groups = configured_commit_groups;
    if (!may_differ && needs.commit_groups == 0) return needs;
    if (needs.commit_groups > 0) {
        const Result<GroupDirectory> directory = GroupDirectory::read(store_);
        if (!directory.ok()) stop_node(directory.error());
        needs.group_members = directory->members();
    }
    needs.able = placement_members().take;
    needs.shards = options_.map->shards();
    needs.ranges = rows_->placement().ranges();
    return needs;
}

PlacementMembers ClusterNode::placement_members() const {
    std::set<RaftNode> all;
    for (const RaftMember& member : replica().status().configuration) all.insert(member.id);
    std::set<RaftNode> able = groups_->members_of_all();
    std::erase_if(able, [this](RaftNode node) { return !membership_->may_lead(node); });
    PlacementMembers members = rows_->members(std::move(all), std::move(able));
    for (const RaftNode node : members.behind)
        if (members.take.contains(node) && (node == configuration_.node || connected(node)))
            members.catching_up.insert(node);
    // During a failover, no snapshot protects the versions that the archiver has yet to read.
    members.oldest_snapshot = std::min(members.oldest_snapshot, store_.watch().archive_horizon());
    if (Result<LabelsOfNodes> labels = membership_->labels(); labels.ok())
        members.labels = std::move(*labels);
    return members;
}

void ClusterNode::start_rows(TransactionManager& transactions, Runtime& runtime) {
    RowReplicatorHost host{*rows_->sources(), store_, rows_->board(), runtime.clock};
    host.hold = [this] { return replica().hold_to_write(); };
    host.durable = [this] { return groups_->durable(); };
    host.applied = [this] { return replica().applied_index(); };
    host.votes = [this](std::uint64_t group) {
        const auto replica = groups_->find(group);
        return replica && is_voter(replica->status().configuration, replica->self());
    };
    host.oldest_snapshot = [&transactions] { return transactions.oldest_snapshot(); };
    host.members = [this] { return connected_members(); };
    host.order = [this](const PlacementChange& order, CancelToken& cancel) {
        return transactions_->place_rows(order, cancel);
    };
    rows_->start(runtime.scheduler, std::move(host));
}

void ClusterNode::stop() {
    if (transactions_) transactions_->stop();
    if (rows_) rows_->stop();
    if (digests_) digests_->stop();
    if (parts_) parts_->stop();
    if (groups_) groups_->stop();  // wakes callers that wait for a proposal
    if (network_) network_->stop();
    maintenance_.reset();
    fetches_.reset();
}

std::uint32_t ClusterNode::version_of(RaftNode peer) const {
    return network_->version_of(peer);
}

bool ClusterNode::connected(RaftNode peer) const {
    return network_->connected(peer);
}

std::vector<RaftNode> ClusterNode::connected_peers() const {
    AddressBook peers = configuration_.peers;
    for (const auto& [node, address] : network_->introduced()) peers.emplace(node, address);
    if (Result<AddressBook> members = membership_->members(); members.ok())
        peers.insert(members->begin(), members->end());
    std::vector<RaftNode> nodes;
    for (const auto& [node, address] : peers) {
        if (node != configuration_.node && connected(node)) nodes.push_back(node);
    }
    return nodes;
}

std::vector<RaftNode> ClusterNode::connected_members() const {
    std::vector<RaftNode> nodes;
    for (const RaftMember& member : replica().status().configuration) {
        if (member.id != configuration_.node && connected(member.id)) nodes.push_back(member.id);
    }
    return nodes;
}

std::vector<RaftNode> ClusterNode::scan_helpers() const {
    if (configuration_.replication.mode == ReplicationMode::kByzantine) return {};
    return connected_members();
}

std::map<RaftNode, PeerTraffic> ClusterNode::traffic() const {
    return network_->traffic();
}

PeerNetwork& ClusterNode::network() {
    return *network_;
}

}  // namespace aerolith
