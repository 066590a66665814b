#include "cluster/rpc/peer_shared.h"

#include <charconv>
#include "cluster/rpc/frame.h"
#include "runtime/wall_clock.h"

#include "cluster/membership/cluster_version.h"
#include "security/cluster_certificate.h"

namespace aerolith {

std::string PeerShared::ping_frame() {
    proto::Envelope envelope;
    envelope.mutable_ping()->set_sent_nanos(
        static_cast<std::uint64_t>(io.clock().monotonic_nanos()));
    return encode_frame(envelope);
}

std::string PeerShared::pong_frame(const proto::Ping& ping) {
    proto::Envelope envelope;
    envelope.mutable_pong()->set_ping_sent_nanos(ping.sent_nanos());
    envelope.mutable_pong()->set_wall_nanos(
        static_cast<std::uint64_t>(wall_clock().own_time(io.clock().monotonic_nanos())));
    return encode_frame(envelope);
}
namespace {

std::uint32_t min_peer_version(const PeerNetworkOptions& options) {
    return std::max(kOldestClusterVersion, options.min_version->load());
}

}  // namespace

proto::Envelope make_hello(const PeerNetworkOptions& options) {
    proto::Envelope envelope;
    proto::Hello& hello = *envelope.mutable_hello();
    hello.set_version_min(min_peer_version(options));
    hello.set_version_max(newest_cluster_version());
    hello.set_cluster(options.cluster);
    hello.set_node(options.self);
    hello.set_address(to_string(options.listen));
    hello.set_replication(signed_name(options.replication));
    hello.set_first_replication(std::string(name_of(options.replication.first)));
    return envelope;
}

std::string call_back_frame() {
    proto::Envelope envelope;
    envelope.mutable_call_back();
    return encode_frame(envelope);
}

proto::Envelope make_refusal(const PeerNetworkOptions& options, PeerRefusal why) {
    proto::Envelope envelope = make_hello(options);
    envelope.mutable_hello()->set_refusal(static_cast<std::uint32_t>(why));
    return envelope;
}

std::string_view reason_of(PeerRefusal refusal) {
    switch (refusal) {
        case PeerRefusal::kRemoved:
            return "has been removed from the cluster";
        case PeerRefusal::kQuarantined:
            return "is in quarantine";
        case PeerRefusal::kConvicted:
            return "is proven to be Byzantine";
    }
    return "is rejected for an unknown reason";
}

Result<RaftNode> node_of_certificate(const TlsSubject& subject, const std::string& cluster) {
    constexpr std::string_view kPrefix = "node-";
    if (subject.organization != cluster)
        return error(SqlState::kProtocolViolation,
                     "the peer's certificate belongs to cluster \"{}\"", subject.organization);
    const std::string& name = subject.common_name;
    RaftNode node = 0;
    if (name.starts_with(kPrefix))
        std::from_chars(name.data() + kPrefix.size(), name.data() + name.size(), node);
    if (node == 0 || node_common_name(node) != name)
        return error(SqlState::kProtocolViolation,
                     "the peer's certificate has common name \"{}\", which is not a node name",
                     name);
    return node;
}

Result<RaftNode> PeerShared::identify(const TlsSubject& subject) const {
    const RaftNode node = TRY(node_of_certificate(subject, options.cluster));
    TRY(check_key(node, subject.public_key));
    if (options.identified) options.identified(node, subject);
    return node;
}

Status PeerShared::check_key(RaftNode node, const std::optional<PublicKey>& key) const {
    if (options.check_enrolled) TRY(options.check_enrolled(node, key));
    std::lock_guard lock(refusals_mutex);
    const auto pinned = pinned_keys.find(node);
    if (pinned == pinned_keys.end() || pinned->second == key) return {};
    return error(SqlState::kInvalidAuthorizationSpecification,
                 "the peer's certificate does not have the key that is recorded for node {}", node);
}

Status check_replication(const proto::Hello& hello, const PeerNetworkOptions& options) {
    std::optional<Replication> theirs = replication_of_signed_name(hello.replication());
    const auto first = replication_mode_of(hello.first_replication());
    if (!theirs || !first)
        return Error(SqlState::kProtocolViolation, "the peer uses an unknown replication mode");
    theirs->first = *first;
    if (theirs == options.replication) return {};
    if (options.on_replication_mismatch) options.on_replication_mismatch(hello.node(), *theirs);
    return error(SqlState::kProtocolViolation,
                 "the peer uses replication mode \"{}\", but this node uses \"{}\"",
                 hello.replication(), signed_name(options.replication));
}

Status check_peer_version(const proto::Hello& hello, const PeerNetworkOptions& options) {
    const std::uint32_t least = min_peer_version(options);
    if (hello.version_min() > newest_cluster_version() || hello.version_max() < least)
        return error(SqlState::kProtocolViolation,
                     "the peer supports cluster versions {} to {}, but this node supports {} to {}",
                     hello.version_min(), hello.version_max(), least, newest_cluster_version());
    return {};
}

Status check_hello(const proto::Hello& hello, RaftNode node, const PeerNetworkOptions& options) {
    if (hello.node() != node)
        return error(SqlState::kProtocolViolation,
                     "the peer claims to be node {}, but presented the certificate of node {}",
                     hello.node(), node);
    if (hello.cluster() != options.cluster)
        return Error(SqlState::kProtocolViolation, "the peer belongs to another cluster");
    return {};
}

}  // namespace aerolith
