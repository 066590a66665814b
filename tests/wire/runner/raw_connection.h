#pragma once

#include <chrono>
#include <optional>
#include <string>

namespace aerolith::testing {

/// A socket for sending and receiving raw protocol bytes.
class RawConnection {
  public:
    /// Connects to `host`, which is an address or, if it begins with '/', the directory of a Unix socket.
    /// Throws std::runtime_error on failure.
    RawConnection(const std::string& host, int port);
    ~RawConnection();
    RawConnection(const RawConnection&) = delete;

    /// Sends the bytes. If the peer has closed the connection, the rest is discarded.
    void send(const std::string& bytes);
    /// Returns the next message as a transcript line, "closed" at the end of the stream, or nullopt on
    /// timeout.
    std::optional<std::string> next(std::chrono::milliseconds limit);
    /// Returns one unframed byte, such as the response to SSLRequest.
    std::optional<char> next_byte(std::chrono::milliseconds limit);

    std::uint32_t process_id = 0;  // of BackendKeyData
    std::uint32_t cancel_key = 0;

  private:
    /// Reads more input. Returns false on timeout, and sets closed_ at the end of the stream.
    bool read_more(std::chrono::milliseconds limit);

    int socket_ = -1;
    bool closed_ = false;
    std::string input_;
};

}  // namespace aerolith::testing
