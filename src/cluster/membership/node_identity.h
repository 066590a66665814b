#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cluster/membership/node_labels.h"
#include "cluster/rpc/node_address.h"
#include "cluster/signing/replication_mode.h"
#include "runtime/disk.h"

namespace aerolith {

/// A node's identity and settings in its cluster, and the last known addresses of its peers.
struct NodeConfiguration {
    std::string cluster;
    RaftNode node = 0;
    /// True for the first node, whose existing data becomes the initial state of the cluster.
    bool founder = false;
    /// The address that the other nodes dial. The node also listens there, unless `bind` is set.
    NodeAddress listen;
    /// The other nodes; excludes this one.
    AddressBook peers;
    /// The replication mode. Must be the same on all nodes.
    Replication replication;
    /// The labels with which the node joins the cluster.
    NodeLabels labels;
    /// The cluster version at which the first node creates the cluster; `nullopt` means the newest that it supports.
    std::optional<std::uint32_t> version;
    /// The address to listen on; the host "*" means all interfaces.
    std::optional<NodeAddress> bind;
    /// The addresses of `aerolith start --join`, at which the node looks for peers that have moved.
    std::vector<NodeAddress> join;
    bool operator==(const NodeConfiguration&) const = default;
};

/// Returns the text of node.conf, which has one setting and its value per line. '#' starts a comment.
///     cluster demo
///     node 1
///     founder yes
///     replication crash
///     label region=eu
///     version 21
///     listen 127.0.0.1:7433
///     bind *:7433
///     join db.example.org:7433
///     peer 2 127.0.0.1:7434
///     peer 3 127.0.0.1:7435
/// After a mode change, `replication` also has the number of changes and the original mode: "byzantine 2 crash".
std::string encode_node_configuration(const NodeConfiguration& configuration);
/// Parses the text of node.conf. Fails with F0000 for an invalid, unknown or missing setting.
Result<NodeConfiguration> decode_node_configuration(std::string_view text);

/// The `cluster` subdirectory of a data directory, which makes the node a cluster member. It contains ca.crt, node.crt,
/// node.key (readable only by its owner) and node.conf.
class NodeIdentity {
  public:
    explicit NodeIdentity(std::string data_directory)
        : directory_(std::move(data_directory) + "/cluster") {}

    const std::string& directory() const { return directory_; }
    std::string authority_file() const { return directory_ + "/ca.crt"; }
    std::string certificate_file() const { return directory_ + "/node.crt"; }
    std::string key_file() const { return directory_ + "/node.key"; }
    /// The founder's first EnrolmentRecord, until it is in the replicated state.
    std::string founding_file() const { return directory_ + "/founding"; }
    std::string configuration_file() const { return directory_ + "/node.conf"; }

    /// Returns true if the node belongs to a cluster, and false if it is standalone.
    Result<bool> exists(Disk& disk) const { return disk.exists(configuration_file()); }
    Result<NodeConfiguration> read(Disk& disk) const;
    /// Writes node.conf durably, creating the directory if necessary.
    Status write(Disk& disk, const NodeConfiguration& configuration) const;

  private:
    std::string directory_;
};

}  // namespace aerolith
