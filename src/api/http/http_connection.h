#pragma once

#include <list>

#include "api/http/buffer_charge.h"
#include "api/http/http_server.h"
#include "api/sessions/gateway.h"
#include "wire/net/io_thread.h"
#include "wire/net/transport.h"

namespace aerolith::api {

class HttpConnection;
class WebSocketLink;

/// A client must transfer at least 4 kB per second.
inline constexpr std::chrono::microseconds kMaxTimePerByte{250};

/// The state that the connections of one I/O thread share.
struct HttpThread {
    IoThread& loop;
    const HttpServer& server;
    const HttpSite& site;
    /// Owns the connections. The one with the latest request is last.
    std::list<std::shared_ptr<HttpConnection>> connections;
    /// The connections without a role, oldest first. Those that have got one or have closed are removed lazily.
    std::vector<std::weak_ptr<HttpConnection>> unauthenticated = {};
};

/// A role has a share of the connections for each use, so that its watchers cannot lock out its requests.
enum class ConnectionUse : std::uint8_t { kRequest, kStream };

/// One client connection, from accept to close. It has a fiber only while it handles a request or a WebSocket message.
/// All methods must be called on its event loop.
class HttpConnection final : public std::enable_shared_from_this<HttpConnection> {
  public:
    HttpConnection(HttpThread& thread, Transport::Socket socket, ClientAddress client)
        : thread_(thread), transport_(std::move(socket)), client_(std::move(client)) {}

    /// Registers the connection and starts reading. `tls` may be nullptr.
    void start(std::shared_ptr<TlsContext> tls);
    /// Enforces the timeouts of a connection without a fiber. Called periodically.
    void check_timeout();
    /// Ends the connection without waiting for the client. A running request can still send its response.
    void shut_down();
    /// Closes the socket and cancels the running request.
    void abort();
    /// Sends the remaining output, and closes the socket when the client has done so or has timed out.
    void close_gracefully();
    /// Returns whether the connection may be aborted to admit another one.
    bool is_evictable() const;

    HttpThread& thread() const { return thread_; }
    const ClientAddress& client() const { return client_; }
    std::chrono::seconds timeout() const { return thread_.site.timeout; }
    CancelToken& cancel_token() { return cancel_; }
    /// Sets the session that abort() cancels, or nullptr.
    void set_session(SqlSession* session);
    /// Counts the connection for the role until the request or the WebSocket ends, and protects it from eviction. Fails
    /// with 53300 if the role has used up its share. Called by the connection's fiber, on any thread.
    Status assign(const Identity& identity, ConnectionUse use);
    /// Returns the role of the latest assign(), which the buffers are charged to. Thread-safe.
    Oid role() const { return role_; }
    void upgrade(std::shared_ptr<WebSocketLink> websocket) { websocket_ = std::move(websocket); }
    /// Starts the fiber soon if there is work for it.
    void schedule();

    std::string_view input() const { return std::string_view(input_).substr(consumed_); }
    void consume(std::size_t bytes);
    /// Parks the fiber until input() has grown. Fails with 08006 if the client disconnects or is too slow.
    Status await_input();
    /// Writes `bytes`, and queues those that the socket does not accept.
    void send(std::string bytes);
    std::size_t unsent_bytes() const { return output_.size() - sent_; }
    /// Parks the fiber until all output is sent. Fails like await_input().
    Status await_sent();

  private:
    enum class State : std::uint8_t { kOpen, kClosing, kClosed, kFinished };

    // Defined in http_connection.cpp.
    void limit_unauthenticated();
    bool has_work() const;
    void dispatch();
    void run_fiber();
    void serve_request();
    void unassign();
    void finish();

    // Defined in http_connection_io.cpp.
    bool is_closed() const { return state_ >= State::kClosed; }
    bool has_hung_up();
    void read_available();
    void on_readable();
    void on_input();
    void expect_input();
    void write_available();
    void expect_writable();
    void credit_transfer(std::size_t bytes);
    Status await_socket();

    HttpThread& thread_;
    std::list<std::shared_ptr<HttpConnection>>::iterator position_;
    Transport transport_;
    const ClientAddress client_;
    State state_ = State::kOpen;
    std::string input_, output_;
    std::size_t consumed_ = 0, sent_ = 0;
    BufferCharge input_charge_, output_charge_;
    bool expects_input_ = false, is_input_full_ = false, expects_writable_ = false;
    bool has_fiber_ = false;
    FairShare slot_{thread_.server.slots()};
    std::atomic<bool> is_protected_{false};
    std::atomic<Oid> role_{kInvalidOid};
    Event* socket_event_ = nullptr;
    Deadline deadline_;
    /// How long the request may still wait for the client. Transferred bytes replenish it.
    std::chrono::nanoseconds wait_budget_{0};
    CancelToken cancel_;
    SqlSession* session_ = nullptr;
    std::shared_ptr<WebSocketLink> websocket_;
};

}  // namespace aerolith::api
