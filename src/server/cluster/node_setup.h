#pragma once

#include <string>

#include "cluster/membership/node_identity.h"
#include "security/certificate.h"

namespace aerolith {

/// The parameters for setting up a data directory as a cluster node. Directories are absolute paths.
struct NodeSetup {
    std::string data_directory;
    /// The directory that contains ca.crt and ca.key.
    std::string authority_directory;
    /// The cluster name. For a joining node it is read from the CA certificate.
    std::string cluster;
    RaftNode node = 1;
    NodeAddress listen;
    AddressBook peers;
    ReplicationMode replication = ReplicationMode::kCrash;
    NodeLabels labels;
};

/// Reads ca.crt and ca.key from `directory`.
Result<CertificatePair> read_authority(Disk& disk, const std::string& directory);

/// Sets up the first node of a new cluster, in a new directory or in that of a stopped standalone server, whose data is
/// kept. Creates the certificate authority if it does not exist.
Status set_up_first_node(const NodeSetup& setup);
/// Sets up an additional node in a new or empty directory. Sets `setup.cluster` from the CA certificate.
Status set_up_joining_node(NodeSetup& setup);

}  // namespace aerolith
