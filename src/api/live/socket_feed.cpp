#include "api/live/socket_feed.h"

#include "common/statement_boundary.h"
#include "session/instance_parts.h"

namespace aerolith::api::live {

std::shared_ptr<SocketFeed> SocketFeed::start(Gateway& gateway, std::unique_ptr<Watch> watch,
                                              std::shared_ptr<WebSocket> socket,
                                              Protocol protocol) {
    auto feed = std::make_shared<SocketFeed>();
    feed->watch_ = std::move(watch);
    feed->socket_ = std::move(socket);
    feed->protocol_ = std::move(protocol);
    {
        const std::lock_guard lock(feed->mutex_);
        feed->watch_->set_listener(
            [&workers = *gateway.instance().parts().workers, weak = std::weak_ptr(feed)] {
                workers.post([weak] {
                    if (const auto alive = weak.lock()) alive->resume();
                });
            });
    }
    feed->resume();
    return feed;
}

void SocketFeed::resume() {
    constexpr std::size_t kMaxQueuedBytes = 64 * 1024;  // above it, on_drained() follows
    const std::lock_guard lock(mutex_);
    bool threw = false;
    const Status sent = guarded(threw, [&]() -> Status {
        while (watch_ && socket_->unsent_bytes() <= kMaxQueuedBytes) {
            const WatchEvent* event = TRY(watch_->poll());
            if (!event) break;
            protocol_.send_event(*event, *socket_);
        }
        return {};
    });
    if (sent.ok()) return;
    watch_.reset();
    protocol_.send_error(sent.error(), *socket_);
}

void SocketFeed::stop() {
    const std::lock_guard lock(mutex_);
    watch_.reset();
}

}  // namespace aerolith::api::live
