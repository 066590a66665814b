#pragma once

#include <boost/asio/generic/stream_protocol.hpp>
#include <memory>
#include <span>
#include <string_view>

#include "security/tls.h"
#include "session/tcp_settings.h"

namespace aerolith {

/// A connected, non-blocking stream socket, with or without TLS.
class Transport {
  public:
    using Socket = boost::asio::generic::stream_protocol::socket;

    explicit Transport(Socket socket);

    IoResult read(std::span<char> into);
    IoResult write(std::string_view bytes);
    /// Reads the next byte without consuming it. REQUIRES: TLS has not started.
    IoResult peek(char& byte);
    /// For `protocol`, see TlsSession::expect_protocol().
    void start_tls(std::shared_ptr<TlsContext> context, const char* protocol = nullptr);
    /// Returns the TLS session, or nullptr if the connection is not encrypted.
    const TlsSession* tls() const { return tls_.get(); }
    /// Shuts down the sending side. Data that was already written is still delivered.
    void finish_writing();
    void close();
    /// Applies the settings that have changed since the previous call. Has no effect on a Unix socket.
    void configure(const TcpSettings& settings);
    Socket& socket() { return socket_; }

  private:
    Socket socket_;
    int descriptor_;
    TcpSettings applied_, system_defaults_;
    std::unique_ptr<TlsSession> tls_;
};

}  // namespace aerolith
