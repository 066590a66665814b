#pragma once

#include <cstdint>
#include <string>

#include "runtime/scheduler.h"
#include "wire/channel.h"

namespace aerolith {

class TlsSession;

/// The network addresses of a client connection.
struct PeerAddress {
    bool is_local = false;  // Unix socket
    std::string text;       // "127.0.0.1", "::1", "[local]"
    int port = -1;
    std::string server_text;  // local address; empty for a Unix socket
    int server_port = -1;
    std::string bytes;          // the client's IP address, 4 or 16 bytes
    std::uint32_t user_id = 0;  // UID of the client process, for a Unix socket
    /// Whether the client is on a Unix socket, and is not this server, as it is for dblink or a subscription.
    bool is_other_local_process = false;
};

/// The interface of a connection that startup and authentication use, before there is a session.
class Peer {
  public:
    virtual ~Peer() = default;
    virtual const PeerAddress& address() const = 0;
    /// Returns the TLS session, or nullptr if the connection is not encrypted.
    virtual const TlsSession* tls() const = 0;
    /// Returns whether bytes after the current message have already been received.
    virtual bool has_buffered_input() const = 0;
    virtual void start_tls() = 0;
    virtual void set_stage(FrameStage stage) = 0;
    /// Returns a token that is cancelled when the login is abandoned, as at the authentication timeout.
    virtual CancelToken& login_token() = 0;
    virtual Channel& channel() = 0;
    virtual FiberExecutor& executor() = 0;
};

}  // namespace aerolith
