#pragma once

#include <mutex>

#include "api/http/buffer_charge.h"
#include "api/http/websocket.h"
#include "api/http/websocket_frames.h"

namespace aerolith::api {

class HttpConnection;

/// Implements WebSocket for an upgraded connection. The methods that it adds are called on the connection's event loop.
class WebSocketLink final : public WebSocket, public std::enable_shared_from_this<WebSocketLink> {
  public:
    WebSocketLink(HttpConnection& connection, std::shared_ptr<WebSocketHandler> handler);

    bool send(std::string_view text) override { return enqueue(WebSocketOpcode::kText, text); }
    std::size_t unsent_bytes() const override;
    void close(std::uint16_t code, std::string_view reason) override;
    void set_authenticated(const Identity& identity) override;

    bool is_authenticated() const { return max_message_bytes_ != 0; }
    bool has_work() const;
    /// Passes one event to the handler. REQUIRES: has_work(), and a fiber.
    void serve();
    /// Passes the queued frames to the connection if it has sent the earlier ones.
    void flush();
    /// Sends a ping, which keeps proxies from closing the connection, or closes it if it is not authenticated or a
    /// message has stalled.
    void on_timer();
    /// Detaches the link from the connection and notifies the handler. REQUIRES: a fiber.
    void finish();

  private:
    bool enqueue(WebSocketOpcode opcode, std::string_view payload);
    void read_message();
    template <class Call>
    void notify(const Call& call);

    HttpConnection* connection_;  // nullptr after finish()
    std::shared_ptr<WebSocketHandler> handler_;
    WebSocketReader reader_;
    BufferCharge reader_charge_;
    std::size_t bytes_at_timer_ = 0;  // of the incomplete message
    bool has_opened_ = false, has_drained_ = false;
    std::atomic<std::uint64_t> max_message_bytes_{0};

    mutable std::mutex mutex_;
    std::string queue_;
    BufferCharge queue_charge_;
    std::size_t sending_bytes_ = 0;
    bool is_closing_ = false, was_congested_ = false;
};

}  // namespace aerolith::api
