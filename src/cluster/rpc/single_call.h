#pragma once

#include <functional>
#include <vector>

#include "cluster/rpc/node_address.h"
#include "security/tls.h"

// Requests to an address whose node is not known, or from a node that has no certificate yet. Both functions block the
// calling thread, and are thread-safe.
namespace aerolith {

/// Returns the numeric addresses of a name. Fails with 08006 if it has none.
Result<std::vector<NodeAddress>> resolve_node_address(const NodeAddress& name);

/// Connects to a numeric address, sends one request for PeerService::kEnrolment, and returns the response. `request` is
/// called after the TLS handshake. Fails with the error of `request` or of the peer, or with 08006 after a few seconds.
Result<std::string> send_single_request(
    std::shared_ptr<TlsContext> context, const NodeAddress& address,
    const std::function<Result<std::string>(const TlsSession&)>& request);

}  // namespace aerolith
