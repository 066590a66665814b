#pragma once

#include <boost/asio/ip/tcp.hpp>
#include <memory>
#include <mutex>
#include <span>
#include <string>

#include "cluster/rpc/frame.h"
#include "runtime/io_executor.h"
#include "security/tls.h"

namespace aerolith {

/// A TLS connection between two nodes, which writes encoded frames and delivers received envelopes. All methods except
/// write_directly() must be called on its I/O thread.
class PeerConnection final : public std::enable_shared_from_this<PeerConnection> {
  public:
    using Socket = boost::asio::ip::tcp::socket;

    /// The reason that Owner::closed() gets if no error has occurred.
    static constexpr const char* kClosedByPeer = "the peer closed the connection";

    /// Receives the connection's events on the I/O thread. A callback may close the connection.
    class Owner {
      public:
        virtual ~Owner() = default;
        /// Called when the TLS handshake has completed, before any envelope is delivered.
        virtual Status secured(const TlsSubject& peer) = 0;
        /// Called for each envelope. Returning an error closes the connection.
        virtual Status received(proto::Envelope& envelope) = 0;
        /// Called after each read, whether or not it completes a frame.
        virtual void heard(std::size_t bytes) = 0;
        /// Called when `bytes` of queued output have been written to the socket.
        virtual void written(std::size_t bytes) = 0;
        /// Called once when the connection ends, unless the owner closed it.
        virtual void closed(const std::string& why) = 0;
    };

    /// `scratch` is the read buffer, shared by all connections of the I/O thread.
    PeerConnection(IoExecutor& io, std::span<char> scratch, std::shared_ptr<TlsContext> context,
                   TlsSide side, Socket socket, Owner& owner);

    void start();
    /// Queues frames and writes them after the currently pending tasks, so that frames queued in one event loop
    /// iteration are sent together.
    void queue(std::string_view frames);
    /// Queues frames and starts writing immediately.
    void write(std::string_view frames);
    /// Writes a frame from any thread, avoiding a hop to the I/O thread. Returns the number of bytes written; the rest
    /// is queued and reported through Owner::written(). Returns `nullopt` without taking the frame if it is long, other
    /// output is queued, or the connection is closed. REQUIRES: the handshake has completed.
    std::optional<std::size_t> write_directly(std::string_view frame);
    /// Closes the connection. The owner gets no further callbacks.
    void close();

    /// Sends all further events to another owner. May be called from a callback. REQUIRES: the connection is open.
    void set_owner(Owner& owner) { owner_ = &owner; }
    /// Returns TlsSession::exported_binding(). REQUIRES: the handshake has completed.
    std::string binding() const {
        const std::lock_guard lock(mutex_);
        return tls_.exported_binding();
    }
    Socket& socket() { return socket_; }

    FrameReader& frames() { return frames_; }
    std::size_t unsent_bytes() const;
    /// Returns the monotonic time of the peer's last activity: sending bytes, or unblocking a full send buffer.
    std::int64_t last_contact_nanos() const { return heard_; }

  private:
    void read_some();
    /// Delivers the complete frames. Returns false if reading must stop, because the connection has ended or its turn
    /// has lasted beyond `until`. In the latter case, read_some() runs again after the thread's other tasks.
    bool deliver_frames(std::int64_t until);
    void write_some();
    /// Writes as much as the socket accepts. REQUIRES: mutex_ is held.
    IoStatus drain();
    void await(Socket::wait_type what);
    void fail(const std::string& why);

    IoExecutor& io_;
    std::span<char> scratch_;
    Socket socket_;
    Owner* owner_;  // nullptr once closed
    FrameReader frames_;
    mutable std::mutex mutex_;
    TlsSession tls_;          // under mutex_
    std::string output_;      // under mutex_
    std::size_t sent_ = 0;    // under mutex_
    bool is_closed_ = false;  // under mutex_
    bool secured_ = false;
    bool reading_ = false;  // waiting for the socket to be readable
    bool writing_ = false;  // waiting for the socket to be writable
    bool read_posted_ = false;
    bool flush_posted_ = false;
    std::int64_t heard_;
};

}  // namespace aerolith
