#include "txn/node/cluster_node.h"

#include "cluster/enrolment/enrolment_service.h"
#include "cluster/groups/election_log.h"
#include "cluster/health/cluster_health.h"
#include "cluster/membership/cluster_version.h"
#include "cluster/rpc/tls_peer_network.h"
#include "cluster/shards/shard_map.h"
#include "runtime/timeout_scale.h"
#include "txn/group_leader/leader_records.h"
#include "txn/group_service/group_digests.h"
#include "txn/group_service/group_service.h"
#include "txn/group_service/receipts.h"
#include "txn/node/data_directory.h"
#include "txn/node/removal_marker.h"
#include "txn/transaction_manager.h"

namespace aerolith {

namespace {

constexpr RaftMillis kElectionTimeout = 400;
constexpr RaftMillis kHeartbeat = 100;

PeerNetworkOptions network_options(const ClusterNodeOptions& options,
                                   const NodeConfiguration& configuration) {
    const NodeIdentity identity(options.data_directory);
    PeerNetworkOptions network;
    network.cluster = configuration.cluster;
    network.self = configuration.node;
    network.listen = configuration.listen;
    network.bind = configuration.bind;
    network.authority_file = identity.authority_file();
    network.certificate_file = identity.certificate_file();
    network.key_file = identity.key_file();
    network.report = options.report;
    network.replication = configuration.replication;
    network.suspicion *= failure_timeout_scale;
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
        groups_.receive(from, message, membership_.admitted());
    }
    void heard(RaftNode from) override { groups_.record_contact(from); }
    Result<std::string> called(RaftNode, std::string_view, CancelToken&) override {
        return Error(SqlState::kProtocolViolation,
                     "the Raft service accepts only one-way messages, not requests");
    }
    void link_opened(RaftNode node) override {
        groups_.link_opened(node);
        // A standby has dropped its leader when the earlier connection closed, and needs a heartbeat.
        if (RaftReplica& system = groups_.system(); system.status().leader == system.self())
            system.disconnected(node);
    }
    void disconnected(RaftNode node) override { groups_.disconnected(node); }

  private:
    ReplicaGroups& groups_;
    const ClusterMembership& membership_;
};

/// Fetches state from other nodes. Each node gets one request at a time, from a thread of its own, so that a slow node
/// does not delay the others.
class ClusterNode::Fetches {
  public:
    explicit Fetches(Scheduler& scheduler) : scheduler_(scheduler) {}

    void set_membership(ClusterMembership& membership) { membership_ = &membership; }
    void fetch(RaftNode from, std::string request, std::function<void(Result<std::string>)> done) {
        std::lock_guard lock(mutex_);
        queues_[from].push_back({std::move(request), std::move(done)});
        std::unique_ptr<Service>& service = services_[from];
        if (!service)
            service =
                scheduler_.start_service({"fetch", {}, {}}, [this, from] { return step(from); });
        service->wake();
    }

  private:
    struct Request {
        std::string content;
        std::function<void(Result<std::string>)> done;
    };

    bool step(RaftNode from) {
        std::vector<Request> requests;
        {
            std::lock_guard lock(mutex_);
            std::swap(requests, queues_[from]);
        }
        for (Request& request : requests)
            request.done(membership_->fetch_state(from, request.content));
        return !requests.empty();
    }

    Scheduler& scheduler_;
    ClusterMembership* membership_ = nullptr;
    std::mutex mutex_;
    std::map<RaftNode, std::vector<Request>> queues_;
    std::map<RaftNode, std::unique_ptr<Service>> services_;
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
    auto signatures = std::make_shared<NodeSignatures>(
        key, std::map<RaftNode, PublicKey>(), TRY(disk.read_file(identity.authority_file())));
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
    replica.founder = configuration_.founder;
    replica.log_poll = options_.log_poll;
    replica.signing = {configuration_.replication, configuration_.cluster, signatures_, {}};
    replica.check_leader_records = are_valid_leader_records;
    replica.on_deposition = [this](std::uint64_t group, const Deposition& deposition) {
        if (!options_.report) return;
        options_.report(Severity::kWarning,
                        fmt::format("deposing node {}, the leader of group {} in term {}: {}",
                                    deposition.leader, group, deposition.term, deposition.reason));
    };
    replica.on_conviction = [this](const Evidence& evidence) {
        if (!options_.report) return;
        const auto offence = contradiction(evidence.context(configuration_.cluster), evidence);
        options_.report(Severity::kError,
                        fmt::format("node {} is proven faulty: in term {} of group {}, it {}; save "
                                    "the proof from aerolith.evidence, and replace the node",
                                    evidence.accused(), evidence.first.statement.term,
                                    evidence.group, offence.value_or("")));
    };
    groups.before_install = [this] {
        digests_->on_snapshot_install();
        if (options_.before_install) options_.before_install();
    };
    // Statements, TLS and compactions need cores too.
    groups.threads = configured_raft_threads != 0
                         ? configured_raft_threads
                         : std::clamp(std::thread::hardware_concurrency() / 2, 1u, 32u);
    groups.others = [this] { return connected_peers(); };
    groups.on_map = [this](const std::vector<Shard>& map) {
        options_.map->replace(map);
        if (transactions_) transactions_->group_service().wake();
    };
    groups.configure = [this](RaftReplica& replica) {
        replica.set_catalog_hooks(options_.catalog);
        if (replica.group() == kSystemGroup) replica.set_notified(options_.notified);
        replica.set_on_shard_map([this] { follow_shard_map(); });
        if (replica.group() == kSystemGroup) return replica.set_digest_hooks(digests_->hooks());
        replica.on_change([this](Leadership) {
            if (transactions_) transactions_->group_service().wake();
        });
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
    digests.leadership = [this] { return replica().leadership(); };
    digests.jury = [this] {
        // Standbys count, because they may be the only nodes that store a shard.
        return DigestQuorum{configuration_.replication.mode,
                            with_standbys_as_voters(replica().status().configuration)};
    };
    digests.network = network_.get();
    digests.on_differs = [this](const Error& damage) {
        const Result<ClusterHealth> health = membership().health();
        if (!health.ok() || health->is_indispensable(configuration_.node))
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
    signatures_ = TRY(read_signatures(runtime.disk));
    PeerNetworkOptions peers = network_options(options_, configuration_);
    peers.key_pem = TRY(runtime.disk.read_file(peers.key_file));
    peers.identified = [this](RaftNode node, const TlsSubject& subject) {
        if (!subject.public_key) return;
        signatures_->learn(node, *subject.public_key, subject.certificate_pem);
        // The new key may match evidence against the node
        network_->refuse(membership().refusals());
    };
    peers.check_enrolled = [this](RaftNode node, const std::optional<PublicKey>& key) {
        return enrolment_->check_enrolled(node, key);
    };
    peers.on_replication_mismatch = [this](RaftNode peer, const Replication& replication) {
        membership().peer_claims().record_replication(peer, replication);
    };
    peers.on_removed =
        [this, note = RemovalMarker(runtime.disk, options_.data_directory)](RaftNode peer) {
            if (membership().peer_claims().record_removal(peer)) note.write();
        };
    peers.before_send = [this] { replica().announce_commits(); };
    network_ = std::make_unique<TlsPeerNetwork>(std::move(peers));
    fetches_ = std::make_unique<Fetches>(runtime.scheduler);
    rows_ = std::make_unique<NodeRows>(configuration_.node, runtime.clock);
    digests_ = std::make_unique<DigestService>(digest_options(), store, runtime);
    TRY(open_groups(store, log, runtime));
    // Not earlier: a founder has just replayed the commits that it staged in single-node mode.
    store.engine().discard_all_stagings();
    manager_ = std::make_unique<ClusterManager>(configuration_, *groups_, store, *network_,
                                                runtime.clock, membership_host(runtime.disk));
    enrolment_ = std::make_unique<EnrolmentService>(
        EnrolmentHost{configuration_, NodeIdentity(options_.data_directory), replica(),
                      membership(), store, *network_, *signatures_, runtime, options_.report});
    frames_ = std::make_unique<RaftFrames>(*groups_, membership());
    fetches_->set_membership(membership());
    ClusterTransactionsOptions transactions;
    transactions.times.silence = std::chrono::seconds(2);
    for (auto* timeout : {&transactions.times.registration, &transactions.times.silence,
                          &transactions.times.disconnection, &transactions.timeouts.next_leader,
                          &transactions.timeouts.answer, &transactions.timeouts.release})
        *timeout *= failure_timeout_scale;
    transactions.map = options_.map;
    transactions.shard_bytes = options_.shard_bytes;
    transactions.rows = rows_->sources();
    transactions.placement_members = [this] {
        const Result<ClusterHealth> health = membership().health();
        if (!health.ok()) stop_node(health.error());
        return health->placement_members();
    };
    transactions.shard_writes = options_.shard_writes;
    transactions.commit_groups = configured_commit_groups;
    transactions.find_replica = [this](std::uint64_t group) { return groups_->find(group); };
    transactions.catalog = options_.catalog;
    transactions.notified = options_.notified;
    transactions.tenants = options_.tenants;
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
    network_->serve(PeerService::kMembers, membership());
    network_->serve(PeerService::kEnrolment, *enrolment_);
    network_->serve(PeerService::kDigests, *digests_);
    network_->serve(PeerService::kLeader, transactions_->handler());
    network_->serve(PeerService::kRows, rows_->board());
    if (PeerHandler* quorum = transactions_->read_quorum())
        network_->serve(PeerService::kReadQuorum, *quorum);
    digests_->set_groups(groups_for_digests(transactions_->groups()));
    network_->serve(PeerService::kGroups, transactions_->group_service());
    if (options_.sessions) network_->serve(PeerService::kSessions, *options_.sessions);
    if (options_.fragments && configuration_.replication.mode != ReplicationMode::kByzantine)
        network_->serve(PeerService::kFragments, *options_.fragments);
    network_->refuse(membership().refusals());
    pin_keys(TRY(read_member_keys(store)));
    if (options_.report) elections_ = std::make_unique<ElectionLog>(*groups_, options_.report);
    groups_->start(options_.report);
    digests_->start(replica());
    TRY(network_->start());
    enrolment_->start();
    transactions_->start();
    manager_->start(runtime.scheduler, [this] {
        if (elections_) elections_->summarize_other_groups();
    });
    return {};
}

void ClusterNode::pin_keys(MemberKeys keys) {
    keys.erase(
        configuration_.node);  // the node verifies its own attestations with the key that it has
    signatures_->pin(keys);
    network_->pin(keys);
}

MembershipHost ClusterNode::membership_host(Disk& disk) {
    MembershipHost host;
    host.key_of = [this](RaftNode node) { return signatures_->key_of(node); };
    host.pin_keys = [this](const MemberKeys& keys) { pin_keys(keys); };
    host.dial = [this](const AddressBook& peers) { network_->set_peers(peers); };
    host.report = options_.report;
    host.progress_of = [this](RaftNode node) { return rows_->progress_of(node); };
    host.is_shutting_down = [this](RaftNode node) {
        return transactions_->group_service().is_shutting_down(node);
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

void ClusterNode::start_rows(TransactionManager& transactions, Runtime& runtime) {
    rows_->start(runtime.scheduler, *network_, *groups_,
                 [&transactions] { return transactions.oldest_snapshot(); });
}

void ClusterNode::stop() {
    if (transactions_) transactions_->stop();
    if (rows_) rows_->stop();
    if (digests_) digests_->stop();
    if (groups_) groups_->stop();  // wakes callers that wait for a proposal
    if (network_) network_->stop();
    if (manager_) manager_->stop();
    if (enrolment_) enrolment_->stop();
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
    if (Result<AddressBook> members = membership().members(); members.ok())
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

Result<Receipt> ClusterNode::receipt(RaftIndex index, CancelToken& cancel) {
    return receipt_of_entry(replica(), index, cancel);
}

Result<Receipt> ClusterNode::row_receipt(std::string_view key, std::string table,
                                         CancelToken& cancel) {
    return receipt_of_row(transactions_->groups(), replica(), key, std::move(table), cancel);
}

}  // namespace aerolith
