#pragma once

#include <cstdint>
#include <memory>
#include <string_view>

#include "common/result.h"

namespace aerolith::api {

struct Identity;

/// The sending side of a WebSocket connection. An idle connection holds no fiber, session or buffer. Methods are
/// thread-safe unless noted, and may be called after the connection has closed.
class WebSocket {
  public:
    /// A client with more unsent output than this is disconnected by the next send().
    static constexpr std::size_t kMaxUnsentBytes = 16 * 1024 * 1024;

    virtual ~WebSocket() = default;
    /// Queues a text message without waiting. Returns false if the connection is closed.
    virtual bool send(std::string_view text) = 0;
    /// Returns the number of queued bytes. A producer pauses while it is high, and resumes in on_drained().
    virtual std::size_t unsent_bytes() const = 0;
    /// Closes the connection after the queued messages, with a status code of RFC 6455, section 7.4.
    virtual void close(std::uint16_t code, std::string_view reason) = 0;
    /// Declares that the client has authenticated in a message, and sets the size limit of its messages. Until then, a
    /// connection whose handshake was not authenticated is limited to 16 kB per message, and closed with 4408 after
    /// the request timeout. Closes it with 1013 if the role has too many streams. Only on_message() may call it.
    virtual void set_authenticated(const Identity& identity) = 0;
};

/// Receives the events of one WebSocket connection, which owns the handler until on_close(). The calls are made one at
/// a time on a fiber, so they may authenticate and run SQL. An error closes the connection with status 1011.
class WebSocketHandler {
  public:
    virtual ~WebSocketHandler() = default;
    virtual Status on_open(const std::shared_ptr<WebSocket>& socket) = 0;
    /// Receives a complete text message, which is valid UTF-8.
    virtual Status on_message(std::string_view text) = 0;
    /// Reports that the output queue has become empty after it held more than 64 kB.
    virtual void on_drained() {}
    /// Reports the end of the connection, for any reason including shutdown. Called exactly once after on_open().
    virtual void on_close() = 0;
};

}  // namespace aerolith::api
