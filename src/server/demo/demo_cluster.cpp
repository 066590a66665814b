#include "server/demo/demo_cluster.h"

#include <boost/asio/ip/tcp.hpp>

#include "security/cluster_certificate.h"
#include "server/cluster/node_setup.h"
#include "txn/node/data_directory.h"

namespace aerolith {

namespace {

constexpr const char* kClusterName = "demo";
constexpr const char* kLoopback = "127.0.0.1";
constexpr int kCertificateDays = 3650;
constexpr std::size_t kLongestDemoSocketPath = 107;

/// The offset from the client port, the same as between the two default ports.
constexpr int kHttpPortDistance = 4000;

/// Returns `wanted` if that port is free and 0 if it is in use. If `wanted` is 0, returns any free port.
int free_port(int wanted) {
    using Tcp = boost::asio::ip::tcp;
    boost::asio::io_context io;
    Tcp::acceptor acceptor(io);
    boost::system::error_code failure;
    acceptor.open(Tcp::v4(), failure);
    acceptor.set_option(boost::asio::socket_base::reuse_address(true), failure);
    acceptor.bind({boost::asio::ip::make_address_v4(kLoopback), static_cast<std::uint16_t>(wanted)},
                  failure);
    if (!failure) acceptor.listen(1, failure);
    return failure ? 0 : acceptor.local_endpoint().port();
}

/// Returns `wanted`, or any free port if that is in use.
int preferred_port(int wanted) {
    return free_port(wanted) != 0 ? wanted : free_port(0);
}

Result<std::string> new_directory() {
    char name[] = "/tmp/aerolith-demo-XXXXXX";
    if (!mkdtemp(name)) return Error(SqlState::kIoError, "could not create a directory in /tmp");
    return std::string(name);
}

Result<CertificatePair> authority_of(Disk& disk, const std::string& directory) {
    if (TRY(disk.exists(directory + "/ca.crt"))) return read_authority(disk, directory);
    TRY(disk.create_directories(directory));
    CertificatePair authority = TRY(make_cluster_authority(kClusterName, kCertificateDays));
    TRY(write_certificate(authority, directory + "/ca.crt", directory + "/ca.key"));
    return authority;
}

Status certify(Disk& disk, const NodeIdentity& identity, RaftNode node,
               const CertificatePair& authority) {
    if (TRY(disk.exists(identity.certificate_file()))) return {};
    TRY(disk.create_directories(identity.directory()));
    CertificatePair pair = TRY(make_node_certificate(authority, node, kCertificateDays));
    TRY(write_certificate(pair, identity.certificate_file(), identity.key_file()));
    return disk.replace_file(identity.authority_file(), authority.certificate_pem);
}

/// An existing node keeps its address, which its peers know. A new node uses its client port + 100, or any free port if
/// that is in use.
Result<NodeAddress> choose_address(Disk& disk, const NodeIdentity& identity, int port) {
    if (TRY(identity.exists(disk))) {
        NodeConfiguration configuration = TRY(identity.read(disk));
        if (free_port(configuration.listen.port) != 0) return configuration.listen;
        return error(SqlState::kSystemError,
                     "port {}, which node {} needs for cluster traffic, is already in use",
                     configuration.listen.port, configuration.node);
    }
    return NodeAddress{kLoopback, static_cast<std::uint16_t>(preferred_port(port + 100))};
}

Status check_count(Disk& disk, const std::string& directory, int nodes) {
    int found = 0;
    while (TRY(disk.exists(fmt::format("{}/node{}", directory, found + 1)))) ++found;
    if (found == 0 || found == nodes) return {};
    return error(SqlState::kInvalidParameterValue, "the cluster in \"{}\" has {} nodes, not {}",
                 directory, found, nodes)
        .hint(fmt::format("Pass --nodes {}, or use another --data-dir.", found));
}

/// configure() would overwrite the identity of any other node.
Status check_demo_node(Disk& disk, const std::string& directory) {
    const NodeIdentity identity(directory);
    if (TRY(identity.exists(disk))) {
        const NodeConfiguration configuration = TRY(identity.read(disk));
        if (configuration.cluster == kClusterName) return {};
    } else if (!TRY(disk.exists(directory + "/AEROLITH"))) {
        return {};
    }
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "data directory \"{}\" does not belong to a demo cluster", directory)
        .hint("Use another --data-dir.");
}

Status check_ports(const DemoCluster& cluster) {
    for (const DemoNode& node : cluster.nodes)
        if (free_port(node.port) == 0)
            return error(SqlState::kSystemError,
                         "could not listen on port {}: it is in use or not permitted", node.port)
                .hint(
                    "Stop the other server with `aerolith stop`, or choose other ports with "
                    "--port.");
    return {};
}

/// An existing node keeps its replication mode.
Result<Replication> choose_replication(Disk& disk, const DemoNode& node,
                                       const DemoOptions& options) {
    const NodeIdentity identity(node.data_directory);
    if (!TRY(identity.exists(disk)))
        return Replication{options.replication.value_or(ReplicationMode::kCrash)};
    const NodeConfiguration configuration = TRY(identity.read(disk));
    const Replication& now = configuration.replication;
    if (!options.replication || *options.replication == now.mode) return now;
    return error(
               SqlState::kInvalidParameterValue,
               "cannot change the replication mode with --replication: node {} already uses \"{}\"",
               node.number, name_of(now.mode))
        .hint(fmt::format("Start the cluster without --replication, then run ALTER CLUSTER SET "
                          "replication TO {}.",
                          name_of(*options.replication)));
}

Status configure(Disk& disk, const DemoCluster& cluster, const DemoOptions& options) {
    AddressBook book;
    for (const DemoNode& node : cluster.nodes)
        book[node.number] = TRY(choose_address(disk, NodeIdentity(node.data_directory), node.port));
    for (const DemoNode& node : cluster.nodes) {
        NodeConfiguration configuration{.cluster = kClusterName, .node = node.number};
        configuration.founder = node.number == 1;
        configuration.replication = TRY(choose_replication(disk, node, options));
        configuration.listen = book[node.number];
        configuration.peers = book;
        configuration.peers.erase(node.number);
        TRY(NodeIdentity(node.data_directory).write(disk, configuration));
    }
    return {};
}

}  // namespace

Result<DemoCluster> prepare_demo(const DemoOptions& options) {
    Disk& disk = system_disk();
    DemoCluster cluster;
    cluster.directory = options.directory.empty() ? TRY(new_directory()) : options.directory;
    TRY(disk.create_directories(cluster.directory));
    TRY(check_count(disk, cluster.directory, options.nodes));
    for (int i = 0; i < options.nodes; ++i)
        cluster.nodes.push_back(
            {static_cast<RaftNode>(i + 1), fmt::format("{}/node{}", cluster.directory, i + 1),
             options.port + i, preferred_port(options.port + kHttpPortDistance + i)});
    for (const DemoNode& node : cluster.nodes) {
        TRY(DataDirectory::check_format(disk, node.data_directory));
        TRY(check_demo_node(disk, node.data_directory));
    }
    TRY(check_ports(cluster));
    std::size_t socket_path =
        fmt::format("{}/.s.PGSQL.{}.lock", cluster.directory, options.port).size();
    cluster.socket_directory = socket_path <= kLongestDemoSocketPath ? cluster.directory : "/tmp";
    CertificatePair authority = TRY(authority_of(disk, cluster.directory + "/ca"));
    for (const DemoNode& node : cluster.nodes)
        TRY(certify(disk, NodeIdentity(node.data_directory), node.number, authority));
    TRY(configure(disk, cluster, options));
    return cluster;
}

}  // namespace aerolith
