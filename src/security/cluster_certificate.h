#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/result.h"
#include "security/certificate.h"
#include "security/ed25519.h"

namespace aerolith {

/// Fails with 22023 unless `cluster` consists of 1 to 63 ASCII letters, digits, '-' and '_'. The restriction exists
/// because the name is embedded in certificates.
Status check_cluster_name(std::string_view cluster);
/// Returns the common name (CN) in a node's certificate, such as "node-3".
std::string node_common_name(std::uint64_t node);

/// Generates the Ed25519 key and self-signed certificate of a cluster's certificate authority (CA), valid for `days`
/// days. A certificate signed by this CA makes a node a member of the cluster.
Result<CertificatePair> make_cluster_authority(const std::string& cluster, int days);

/// Generates an Ed25519 private key for a node, in PEM format.
Result<std::string> make_node_key();

/// Returns a certificate in PEM format that binds `key` to the node number for `days` days. Fails with F0000 if the
/// CA's private key does not match its certificate.
Result<std::string> certify_node_key(const CertificatePair& authority, std::uint64_t node,
                                     const PublicKey& key, int days);

/// Generates a node's key and certificate by calling make_node_key() and certify_node_key().
Result<CertificatePair> make_node_certificate(const CertificatePair& authority, std::uint64_t node,
                                              int days);

/// The identity stated in a node's certificate.
struct NodeCertificate {
    std::string cluster;
    std::uint64_t node = 0;
    PublicKey key;
    /// The validity period, in seconds since 1970.
    std::int64_t valid_from = 0, valid_until = 0;
};

/// Verifies that a node's certificate was signed by the CA `authority_pem`, and returns the identity in it. Does not
/// check the validity period.
Result<NodeCertificate> read_node_certificate(const std::string& certificate_pem,
                                              const std::string& authority_pem);

/// Returns the cluster name stored in a CA certificate.
Result<std::string> cluster_of_authority(const std::string& certificate_pem);

}  // namespace aerolith
