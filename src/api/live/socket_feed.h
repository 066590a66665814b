#pragma once

#include <mutex>

#include "api/http/websocket.h"
#include "api/live/watch.h"

namespace aerolith::api::live {

/// Forwards the events of a watch to a WebSocket as fast as the client receives them, without a fiber. Thread-safe.
class SocketFeed {
  public:
    /// The functions that send messages. They run one at a time on any thread, and must neither wait nor use the feed.
    struct Protocol {
        std::function<void(const WatchEvent&, WebSocket&)> send_event;
        std::function<void(const Error&, WebSocket&)> send_error;  ///< the last call
    };

    /// Starts forwarding. Releasing the result ends the watch.
    static std::shared_ptr<SocketFeed> start(Gateway& gateway, std::unique_ptr<Watch> watch,
                                             std::shared_ptr<WebSocket> socket, Protocol protocol);
    /// Sends pending events. Call it from WebSocketHandler::on_drained().
    void resume();
    /// Ends the watch. No function of the protocol runs after this returns.
    void stop();

  private:
    std::mutex mutex_;
    std::unique_ptr<Watch> watch_;
    std::shared_ptr<WebSocket> socket_;
    Protocol protocol_;
};

}  // namespace aerolith::api::live
