#include "api/http/http_server.h"

#include "api/http/http_connection.h"

namespace aerolith::api {

static void check_connection_timeouts(HttpThread& thread) {
    for (const auto& connection : thread.connections) connection->check_timeout();
    thread.loop.schedule_after(std::chrono::milliseconds(500),
                               [&thread] { check_connection_timeouts(thread); });
}

HttpServer::HttpServer(HttpSite site, Listener::Threads& loops)
    : site_(std::move(site)), loops_(loops) {
    for (const auto& loop : loops_)
        threads_[loop.get()].reset(new HttpThread{*loop, *this, site_, {}});
}

HttpServer::~HttpServer() = default;

Status HttpServer::listen(const std::string& address, int port) {
    const auto accepted = [this](IoThread& loop, Transport::Socket socket, PeerAddress peer) {
        HttpThread& thread = *threads_.at(&loop);
        // Counted first, so that shutdown cannot miss the connection.
        ++site_.counters.connections;
        if (!admit(thread)) {
            --site_.counters.connections;
            return;
        }
        std::shared_ptr<TlsContext> tls = site_.tls ? site_.tls() : nullptr;
        ClientAddress client{std::move(peer.text), peer.port, tls != nullptr};
        std::make_shared<HttpConnection>(thread, std::move(socket), std::move(client))
            ->start(std::move(tls));
    };
    listeners_.push_back(TRY(listen_tcp(loops_, address, port, accepted)));
    return {};
}

/// Idle and unauthenticated connections must not lock out new clients, so the oldest of them is evicted at the limit.
bool HttpServer::admit(HttpThread& thread) const {
    if (is_stopping_) return false;
    const auto max_connections = static_cast<std::size_t>(site_.max_connections);
    if (site_.counters.connections <= max_connections) return true;
    const auto oldest = std::ranges::find_if(thread.connections, &HttpConnection::is_evictable);
    if (oldest == thread.connections.end())
        return thread.connections.size() * loops_.size() < max_connections;
    (*oldest)->abort();
    return true;
}

void HttpServer::start() {
    for (const auto& [loop, thread] : threads_) check_connection_timeouts(*thread);
    for (const auto& listener : listeners_) listener->start();
}

void HttpServer::stop_accepting() {
    is_stopping_ = true;
    loops_.front()->post([this] {
        for (const auto& listener : listeners_) listener->close();
    });
    for (const auto& entry : threads_)
        entry.second->loop.post([&thread = *entry.second] {
            for (const auto& connection : thread.connections) connection->shut_down();
        });
}

}  // namespace aerolith::api
