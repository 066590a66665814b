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

struct NodeRequest {
    std::string request_pem;
    std::string key_pem;
};

/// Generates an Ed25519 key for a node and a certificate signing request for the cluster CA. The key does not need to
/// leave the node.
Result<NodeRequest> make_node_request(const std::string& cluster, std::uint64_t node);

/// Signs a node's certificate signing request with the cluster CA and returns the certificate in PEM format. Fails with
/// 22023 unless the request is signed by its own key and names `node` and the CA's cluster.
Result<std::string> sign_node_request(const CertificatePair& authority,
                                      const std::string& request_pem, std::uint64_t node, int days);

/// Generates a node's key and certificate by calling make_node_request() and sign_node_request().
Result<CertificatePair> make_node_certificate(const CertificatePair& authority, std::uint64_t node,
                                              int days);

/// The identity stated in a node's certificate.
struct NodeCertificate {
    std::string cluster;
    std::uint64_t node = 0;
    PublicKey key;
};

/// Verifies that a node's certificate was signed by the CA `authority_pem`, and returns the identity in it. Does not
/// check the validity period.
Result<NodeCertificate> read_node_certificate(const std::string& certificate_pem,
                                              const std::string& authority_pem);

/// Returns the cluster name stored in a CA certificate.
Result<std::string> cluster_of_authority(const std::string& certificate_pem);

}  // namespace aerolith
