#pragma once

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/result.h"
#include "wire/net/io_thread.h"
#include "wire/net/transport.h"
#include "wire/peer.h"

namespace aerolith {

/// Accepts connections on one address, assigns them to the I/O threads round-robin, and calls `accepted` on the
/// assigned thread. A listener runs on the first I/O thread and must be created before that thread starts.
class Listener {
  public:
    using Accepted = std::function<void(IoThread&, Transport::Socket, PeerAddress)>;
    using Threads = std::vector<std::unique_ptr<IoThread>>;

    virtual ~Listener() = default;
    virtual void start() = 0;
    virtual void close() = 0;
    /// Returns the TCP port, or 0 for a Unix socket.
    virtual int port() const = 0;
};

/// Binds a TCP listener. `address` is an IP address, "localhost", or "*" for all IPv4 addresses.
Result<std::unique_ptr<Listener>> listen_tcp(Listener::Threads& threads, const std::string& address,
                                             int port, Listener::Accepted accepted);
/// Creates the Unix socket at `path` (DIRECTORY/.s.PGSQL.PORT) and a lock file next to it. Both are removed when the
/// listener is destroyed. Fails with 55006 if another server holds the lock.
Result<std::unique_ptr<Listener>> listen_unix(Listener::Threads& threads, const std::string& path,
                                              Listener::Accepted accepted);

}  // namespace aerolith
