#include "cluster/enrolment/peer_directory.h"

#include "cluster/rpc/single_call.h"
#include "cluster/rpc/tls_peer_network.h"
#include "runtime/timeout_scale.h"

namespace aerolith {

namespace {

constexpr std::chrono::milliseconds kFirstLookupDelay{200}, kMaxLookupDelay{5000};
constexpr std::chrono::seconds kLookupLimit{1};

/// The response to EnrolmentRequest::kDirectory.
struct DirectoryListing {
    std::vector<EnrolledNode> members;
    std::vector<NodeAdmission::Member> connected;  ///< with the addresses that they have announced

    void fields(auto& archive) { archive(members, connected); }
};

std::string peer_keys_file(const NodeIdentity& identity) {
    return identity.directory() + "/peer_keys";
}

}  // namespace

Status write_peer_keys(Disk& disk, const NodeIdentity& identity,
                       const std::vector<EnrolledNode>& keys) {
    return disk.replace_file(peer_keys_file(identity), encode_fields(keys));
}

Result<bool> PeerDirectory::refresh() {
    // Only a faulty member's snapshot can have a record then. It must not keep approved nodes out.
    if (host_.system.replication() == ReplicationMode::kByzantine) return false;
    if (!has_read_file_) {
        Disk& disk = host_.runtime.disk;
        if (const std::string file = peer_keys_file(host_.identity); TRY(disk.exists(file))) {
            const std::string content = TRY(disk.read_file(file));
            const auto stored = TRY(decode_fields<std::vector<EnrolledNode>>(content));
            for (const EnrolledNode& each : stored) members_.emplace(each.node, each.key.bytes);
            is_closed_ = true;
        }
        has_read_file_ = true;
    }
    const std::optional<EnrolmentRecord> record = TRY(read_enrolment(host_.store));
    if (!record) return false;
    const MemberKeys keys = TRY(read_member_keys(host_.store));
    // A node that is installing a snapshot, or replaying the log from before it joined, may not know its leader.
    if (std::string mark; TRY(host_.store.get_state(state_names::kTakeover, mark)) ||
                          !keys.contains(host_.configuration.node))
        return false;
    is_closed_ = true;
    members_.insert(keys.begin(), keys.end());
    enrolled_.clear();
    for (const JoinToken& token : record->tokens)
        for (const EnrolledNode& each : token.nodes)
            if (!keys.contains(each.node)) enrolled_.emplace(each.node, each.key.bytes);
    return true;
}

Result<std::vector<EnrolledNode>> PeerDirectory::member_keys() const {
    std::vector<EnrolledNode> keys;
    for (const auto& [node, key] : TRY(read_member_keys(host_.store)))
        if (!TRY(host_.membership.was_removed(node))) keys.push_back({node, {key}});
    return keys;
}

Status PeerDirectory::store_member_keys() {
    const std::vector<EnrolledNode> keys = TRY(member_keys());
    std::string encoded = encode_fields(keys);
    // The installation of a snapshot may have begun to erase the state while it was read.
    if (const std::lock_guard lock(mutex_); encoded == stored_ || !TRY(refresh())) return {};
    TRY(write_peer_keys(host_.runtime.disk, host_.identity, keys));
    stored_ = std::move(encoded);
    return {};
}

Status PeerDirectory::check_enrolled(RaftNode node, const std::optional<PublicKey>& key) {
    const std::lock_guard lock(mutex_);
    const bool is_complete = TRY(refresh());
    if (!is_closed_ ||
        (key && (members_.contains({node, *key}) || enrolled_.contains({node, *key}))))
        return {};
    if (!is_complete)
        return error(SqlState::kCannotConnectNow,
                     "this node has not received the key of node {} yet", node);
    return error(SqlState::kInvalidAuthorizationSpecification,
                 "node {} has not been enrolled with this key, or its join token was revoked",
                 node);
}

Result<std::string> PeerDirectory::answer() const {
    DirectoryListing listing{TRY(member_keys()), {}};
    listing.connected.push_back({host_.configuration.node, to_string(host_.configuration.listen)});
    for (const auto& [node, address] : host_.network.introduced())
        if (host_.network.connected(node)) listing.connected.push_back({node, to_string(address)});
    return encode_fields(listing);
}

Status PeerDirectory::learn(std::string_view response, AddressBook& addresses) {
    const auto listing = TRY(decode_fields<DirectoryListing>(response));
    for (const auto& [node, address] : listing.connected)
        addresses.emplace(node, TRY(parse_node_address(address)));
    const std::lock_guard lock(mutex_);
    for (const EnrolledNode& each : listing.members)
        if (is_closed_) members_.emplace(each.node, each.key.bytes);
    return {};
}

Result<std::set<RaftNode>> PeerDirectory::expected_peers(const Keys& enrolled) const {
    std::set<RaftNode> nodes = TRY(read_member_ids(host_.store));
    if (!nodes.contains(host_.configuration.node))
        for (const auto& [node, address] : host_.configuration.peers) nodes.insert(node);
    // A leader behind NAT has to dial a new node before that node can ask to join.
    for (const auto& [node, key] : enrolled) nodes.insert(node);
    nodes.erase(host_.configuration.node);
    return nodes;
}

Status PeerDirectory::run(const std::atomic<bool>& is_stopping) {
    std::unique_lock lock(mutex_);
    const bool is_complete = TRY(refresh());
    const bool is_closed = is_closed_;
    const Keys before = std::exchange(checked_, enrolled_);
    lock.unlock();
    TlsPeerNetwork& network = host_.network;
    if (!std::ranges::includes(checked_, before)) network.recheck_keys();
    if (is_complete) (void)store_member_keys();  // the next call retries
    if (!is_closed && host_.configuration.join.empty()) return {};

    const std::set<RaftNode> expected = TRY(expected_peers(checked_));
    std::set<RaftNode> missing = expected;
    std::erase_if(missing, [&](RaftNode node) { return network.connected(node); });
    // 0 stands for a leader that this node may not know.
    if (host_.system.leadership().leader == 0) missing.insert(0);
    if (std::exchange(missing_, missing) != missing) {
        delay_ = kFirstLookupDelay;
        next_ = Deadline::after(delay_);
    }
    if (missing.empty() || !next_.passed()) return {};

    const std::string request = encode_fields(EnrolmentRequest::kDirectory);
    AddressBook addresses;
    const auto suggest = [&] {
        for (const auto& [node, address] : std::exchange(addresses, {})) {
            // In byzantine mode, a faulty member must not make this node dial arbitrarily many others.
            const bool is_trusted = host_.system.replication() != ReplicationMode::kByzantine;
            if (!network.connected(node) && (is_trusted || expected.contains(node)))
                network.suggest(node, address);
        }
    };
    std::vector<PeerNetwork::Request> requests;
    for (const RaftNode node : expected)
        if (network.is_responsive(node)) requests.push_back({node, request});
    for (const Result<std::string>& response :
         network.call_all(PeerService::kEnrolment, std::move(requests),
                          Deadline::after(kLookupLimit * failure_timeout_scale), nullptr))
        if (response.ok()) (void)learn(*response, addresses);
    suggest();
    for (const NodeAddress& name : host_.configuration.join) {
        if (is_stopping) break;
        const Result<std::vector<NodeAddress>> found = resolve_node_address(name);
        for (std::size_t i = 0; found.ok() && i < found->size() && !is_stopping; ++i) {
            const auto reply = network.call_address((*found)[i], request);
            if (!reply.ok()) continue;
            addresses.emplace(reply->first, (*found)[i]);
            (void)learn(reply->second, addresses);
            suggest();
        }
    }
    delay_ = std::min(delay_ * 2, kMaxLookupDelay);
    next_ = Deadline::after(delay_);
    return {};
}

}  // namespace aerolith
