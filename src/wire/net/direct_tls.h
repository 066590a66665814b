#pragma once

#include "wire/net/transport.h"
#include "wire/shared.h"

namespace aerolith {

/// The ALPN name of the frontend/backend protocol.
inline constexpr const char* kAlpnProtocol = "postgresql";

/// Starts TLS on a TCP connection whose client begins with a handshake instead of an SSLRequest.
class DirectTls {
  public:
    /// Returns whether the connection is known not to use direct TLS, or has completed its handshake.
    bool is_decided() const { return is_decided_; }
    /// Reads like Transport::read(). Reports kClosed after a handshake without ALPN. REQUIRES: !is_decided().
    IoResult read(Transport& transport, const WireShared& shared, std::span<char> into);

  private:
    bool is_decided_ = false;
};

}  // namespace aerolith
