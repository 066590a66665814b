#include "server/cluster/node_enrolment.h"

#include <arpa/inet.h>
#include <fmt/ranges.h>
#include <ifaddrs.h>
#include <net/if.h>

#include <CLI/CLI.hpp>

#include "cluster/enrolment/founding_vote.h"
#include "cluster/enrolment/peer_directory.h"
#include "cluster/membership/node_identity.h"
#include "cluster/rpc/single_call.h"
#include "cluster/rpc/tls_peer_network.h"
#include "runtime/timeout_scale.h"
#include "security/cluster_certificate.h"
#include "security/digest.h"
#include "security/secure_random.h"
#include "server/log.h"
#include "txn/node/data_directory.h"

namespace aerolith {

namespace {

constexpr std::uint16_t kDefaultPeerPort = 7433;
constexpr int kFoundedAuthorityDays = 36500;
constexpr std::chrono::milliseconds kJoinRoundDelay{100}, kSlowJoinRoundDelay{1000};
/// Nodes that start together need about this long. After it, the node logs why it waits, and asks less often.
constexpr std::chrono::seconds kQuietJoinTime{3};

Result<NodeAddress> parse_peer_address(const std::string& text, std::uint16_t port) {
    const bool has_port = text.find(':') != text.npos && !text.ends_with(']');
    return parse_node_address(has_port ? text : fmt::format("{}:{}", text, port));
}

/// Returns the first IPv4 address of an interface that is up, preferring any to the loopback address.
std::string own_ip_address() {
    char text[INET_ADDRSTRLEN] = "127.0.0.1";
    ifaddrs* all = nullptr;
    if (getifaddrs(&all) != 0) return text;
    for (const ifaddrs* each = all; each; each = each->ifa_next) {
        if (!each->ifa_addr || each->ifa_addr->sa_family != AF_INET ||
            (each->ifa_flags & (IFF_RUNNING | IFF_LOOPBACK)) != IFF_RUNNING)
            continue;
        inet_ntop(AF_INET, &reinterpret_cast<sockaddr_in*>(each->ifa_addr)->sin_addr, text,
                  sizeof text);
        break;
    }
    freeifaddrs(all);
    return text;
}

Status set_addresses(NodeConfiguration& node, const JoinOptions& options) {
    node.join.clear();
    for (const std::string& name : options.names)
        node.join.push_back(TRY(parse_peer_address(name, kDefaultPeerPort)));
    std::optional<NodeAddress> bind;
    if (!options.peer_listen.empty()) bind = TRY(parse_peer_address(options.peer_listen, 0));
    const std::uint16_t port = bind && bind->port != 0 ? bind->port : kDefaultPeerPort;
    if (!options.advertise.empty()) {
        node.listen = TRY(parse_peer_address(options.advertise, port));
    } else if (node.bind || node.listen.host.empty()) {
        const bool binds_all =
            !bind || bind->host == "*" || bind->host == "0.0.0.0" || bind->host == "::";
        node.listen = {binds_all ? own_ip_address() : bind->host, port};
    } else if (!bind) {
        return {};  // the address is from `aerolith cluster init` or `join`
    }
    node.bind = bind.value_or(NodeAddress{"*"});
    if (node.bind->port == 0) node.bind->port = node.listen.port;
    return {};
}

Result<JoinSecret> read_join_secret(const JoinOptions& options) {
    std::string token = options.token;
    if (!options.token_file.empty()) token = TRY(system_disk().read_file(options.token_file));
    // NOLINTNEXTLINE(concurrency-mt-unsafe): the server never modifies its environment
    if (const char* given = std::getenv("AEROLITH_TOKEN");
        given && options.token.empty() && options.token_file.empty())
        token = given;
    token.erase(token.find_last_not_of(" \t\r\n") + 1);
    if (!token.empty()) return JoinSecret::derive(token);
    return Error(SqlState::kInvalidParameterValue, "a new node needs a token to join a cluster")
        .hint(
            "Pass --token-file or --token, or set AEROLITH_TOKEN. `aerolith cluster token` creates "
            "a token. For a new cluster, give all nodes the same random secret and --expect.");
}

/// A node without an identity. It asks the addresses of --join to enrol it, and answers the same requests of other new
/// nodes.
class NewNode final : public PeerHandler {
  public:
    NewNode(const NodeIdentity& identity, NodeConfiguration node, const JoinSecret& secret,
            const WaitingNode& self)
        : identity_(identity),
          node_(std::move(node)),
          secret_(secret),
          key_(self.key.bytes),
          vote_(system_disk(), vote_file(identity), self) {}

    static std::string vote_file(const NodeIdentity& identity) {
        return identity.directory() + "/vote";
    }

    /// Returns as enrol_node() does.
    Result<bool> run(const std::function<bool()>& keep_waiting) {
        PeerNetworkOptions options{.listen = node_.listen, .bind = node_.bind};
        options.silence *= failure_timeout_scale;
        TlsPeerNetwork network(std::move(options));
        network.serve(PeerService::kEnrolment, *this);
        TRY(network.start());
        tls_ = TRY(TlsContext::unverified(TlsSide::kClient));
        const Deadline quiet = Deadline::after(kQuietJoinTime);
        for (std::string reported; keep_waiting();) {
            Status joined = run_round(keep_waiting);
            if (joined.ok()) return true;
            if (joined.error().state() != SqlState::kCannotConnectNow) return joined.take_error();
            if (quiet.passed() && std::exchange(reported, joined.error().message()) != reported)
                write_log(Severity::kWarning, "waiting to join a cluster: " + reported);
            (void)pause_for(quiet.passed() && !is_close_ ? kSlowJoinRoundDelay : kJoinRoundDelay);
        }
        return false;
    }

    void received(RaftNode, std::string_view) override {}
    void disconnected(RaftNode) override {}
    Result<std::string> called(RaftNode, std::string_view request, CancelToken&) override {
        const std::string_view binding = request.substr(0, kTlsBindingBytes);
        const auto asked = TRY(decode_fields<SignedJoinRequest>(request.substr(binding.size())));
        const Result<JoinRequest> verified = asked.verify(secret_.stored(), binding);
        if (!verified.ok())
            return Error(SqlState::kCannotConnectNow, "the node is new, and has another token");
        return JoinReply{TRY(vote_.answer(*verified))}.seal(secret_.stored(), binding);
    }

  private:
    Result<JoinReply> ask(const NodeAddress& address, const JoinRequest& request) const {
        std::string binding;
        const std::string reply = TRY(
            send_single_request(tls_, address, [&](const TlsSession& tls) -> Result<std::string> {
                binding = tls.exported_binding();
                return secret_.sign(request, binding);
            }));
        return secret_.open(reply, binding);
    }

    /// Asks every address once. Fails with 57P03 if the node must wait for another round.
    Status run_round(const std::function<bool()>& keep_waiting) {
        const JoinRequest request = vote_.begin_round();
        std::set<std::string> problems, asked;
        std::vector<WaitingNode> waiting;
        std::optional<Error> refusal;
        for (const NodeAddress& name : node_.join) {
            const Result<std::vector<NodeAddress>> addresses = resolve_node_address(name);
            if (!addresses.ok()) {
                problems.insert(fmt::format("{}: {}", name.host, addresses.error().message()));
                continue;
            }
            for (const NodeAddress& address : *addresses) {
                if (!keep_waiting()) return Error(SqlState::kCannotConnectNow, "stopping");
                if (!asked.insert(to_string(address)).second) continue;
                Result<JoinReply> reply = ask(address, request);
                if (reply.ok() && reply->admission) return accept(*reply->admission);
                if (reply.ok()) {
                    waiting.push_back(*reply->waiting);
                    continue;
                }
                problems.insert(fmt::format("{}: {}", to_string(address), reply.error().message()));
                if (is_refusal(reply.error())) refusal = reply.take_error();
            }
        }
        if (refusal)
            return error(refusal->state(), "the cluster refused the join token: {}",
                         refusal->message())
                .detail(refusal->diagnostic().detail)
                .hint(refusal->diagnostic().hint);
        is_close_ = problems.empty() && !request.ballot.empty();
        Status founds = vote_.end_round(std::move(waiting), problems.empty());
        if (founds.ok()) return found();
        if (problems.empty()) return founds;
        return error(founds.error().state(), "{} ({})", founds.error().message(),
                     fmt::join(problems, "; "));
    }

    static bool is_refusal(const Error& failure) {
        return failure.state() == SqlState::kInvalidAuthorizationSpecification ||
               failure.state() == SqlState::kObjectNotInPrerequisiteState ||
               failure.state() == SqlState::kFeatureNotSupported;
    }

    Status found() {
        const CertificatePair authority = TRY(make_cluster_authority(
            "cluster-" + to_hex(secure_random_bytes(6)), kFoundedAuthorityDays));
        EnrolmentRecord record{authority.key_pem, 1, {secret_.stored()}};
        record.tokens[0].created_at = system_clock().wall_micros();
        TRY(system_disk().replace_file(identity_.founding_file(), encode_fields(record)));
        node_.founder = true;
        return accept({authority.certificate_pem,
                       TRY(certify_node_key(authority, 1, key_, kNodeCertificateDays))});
    }

    /// Writes node.conf last, which makes the directory a member's.
    Status accept(const NodeAdmission& admission) {
        Disk& disk = system_disk();
        const NodeCertificate certificate =
            TRY(read_node_certificate(admission.certificate_pem, admission.authority_pem));
        node_.cluster = certificate.cluster;
        node_.node = certificate.node;
        node_.replication = admission.replication;
        for (const auto& [member, address] : admission.members)
            node_.peers[member] = TRY(parse_node_address(address));
        if (!node_.founder) (void)disk.remove(identity_.founding_file());  // from before a crash
        TRY(disk.replace_file(identity_.authority_file(), admission.authority_pem));
        TRY(disk.replace_file(identity_.certificate_file(), admission.certificate_pem));
        TRY(write_peer_keys(disk, identity_, admission.keys));
        TRY(identity_.write(disk, node_));
        write_log(Severity::kLog, fmt::format("{} cluster \"{}\" as node {} at {}",
                                              node_.founder ? "founded" : "enrolled in",
                                              node_.cluster, node_.node, to_string(node_.listen)));
        return {};
    }

    const NodeIdentity& identity_;
    NodeConfiguration node_;
    const JoinSecret secret_;
    const PublicKey key_;
    FoundingVote vote_;
    std::shared_ptr<TlsContext> tls_;
    bool is_close_ = false;  // this node is a candidate, and all addresses answer
};

/// Returns the node's key. It is stored before any request, so that a repeated request does not use the token again.
Result<PublicKey> make_or_read_node_key(Disk& disk, const NodeIdentity& identity) {
    TRY(disk.create_directories(identity.directory()));
    // A standalone server may have encrypted the key of an attempt that was given up.
    if (TRY(disk.exists(identity.key_file())))
        if (Result<PublicKey> key = public_key_of(TRY(disk.read_file(identity.key_file())));
            key.ok())
            return key;
    const std::string key_pem = TRY(make_node_key());
    TRY(disk.replace_file(identity.key_file(), key_pem));
    return public_key_of(key_pem);
}

}  // namespace

void add_join_options(CLI::App& command, JoinOptions& options) {
    const auto add = [&](const char* name, auto& value, const char* help) {
        return command.add_option(name, value, help)->group("Joining a cluster");
    };
    CLI::Option* join =
        add("--join", options.names,
            "Join the cluster whose nodes are at these HOST[:PORT] addresses, separated by commas; "
            "a name may have several addresses (default port: 7433)")
            ->envname("AEROLITH_JOIN")
            ->delimiter(',')
            ->allow_extra_args(false);
    CLI::Option* file = add("--token-file", options.token_file,
                            "File with the join token, or with the secret of a new cluster; only a "
                            "new node reads it")
                            ->needs(join);
    add("--token", options.token,
        "Join token, which other users can see in the process list (default: $AEROLITH_TOKEN)")
        ->needs(join)
        ->excludes(file);
    add("--expect", options.expects,
        "Found a new cluster once every address of --join answers as a new node, and at least this "
        "many do")
        ->envname("AEROLITH_EXPECT")
        ->check(CLI::Range(2, 1000))
        ->needs(join);
    add("--advertise", options.advertise,
        "HOST[:PORT] at which the other nodes reach this one; may change at each start (default: "
        "this machine's IP address)")
        ->envname("AEROLITH_ADVERTISE");
    add("--peer-listen", options.peer_listen,
        "HOST[:PORT] to listen on for other nodes (default: all interfaces, and the advertised "
        "port)");
    add("--label", options.labels,
        "Label NAME=VALUE with which a new node joins, such as zone=a; may be repeated")
        ->allow_extra_args(false)
        ->needs(join);
}

Result<bool> enrol_node(const std::string& data_directory, const JoinOptions& options,
                        const std::function<bool()>& keep_waiting) {
    if (options.names.empty() && options.advertise.empty() && options.peer_listen.empty())
        return true;
    Disk& disk = system_disk();
    const NodeIdentity identity(data_directory);
    if (options.names.empty() && !TRY(identity.exists(disk)))
        return Error(SqlState::kInvalidParameterValue,
                     "--advertise and --peer-listen do not apply to a standalone server")
            .hint("Add --join to make the server a node of a cluster.");
    const std::unique_ptr<DirectoryLock> lock = TRY(DataDirectory::lock(disk, data_directory));
    if (TRY(identity.exists(disk))) {
        const NodeConfiguration before = TRY(identity.read(disk));
        NodeConfiguration node = before;
        TRY(set_addresses(node, options));
        if (node != before) TRY(identity.write(disk, node));
        return true;
    }
    NodeConfiguration node;
    TRY(set_addresses(node, options));
    for (const std::string& label : options.labels)
        for (const auto& [name, value] : TRY(parse_labels(label)))
            TRY(add_label(node.labels, name, value));
    const JoinSecret secret = TRY(read_join_secret(options));
    WaitingNode self{{TRY(make_or_read_node_key(disk, identity))},
                     TRY(DataDirectory::has_data(disk, data_directory)),
                     options.expects};
    TRY(disk.sync_directory(data_directory));
    const std::string vote = NewNode::vote_file(identity);
    if (TRY(disk.exists(vote))) self.ballot = TRY(disk.read_file(vote));
    const bool is_enrolled =
        TRY(NewNode(identity, std::move(node), secret, self).run(keep_waiting));
    if (is_enrolled) (void)disk.remove(vote);
    return is_enrolled;
}

}  // namespace aerolith
