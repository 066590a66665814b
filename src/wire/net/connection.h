#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/memory_charge.h"
#include "wire/channel.h"
#include "wire/conversation.h"
#include "wire/net/direct_tls.h"
#include "wire/net/frame_buffer.h"
#include "wire/net/io_thread.h"
#include "wire/net/transport.h"
#include "wire/peer.h"
#include "wire/shared.h"

namespace aerolith {

/// One client connection, from accept to close.
///
/// Threading: a connection belongs to one I/O thread. Its fiber runs while there are messages to handle, and may move
/// to other threads during a statement. The fiber then owns `current_`, `output_` and the conversation. All other
/// members are accessed only on the I/O thread.
class Connection final : public Channel,
                         public Peer,
                         public std::enable_shared_from_this<Connection> {
  public:
    Connection(IoThread& thread, WireShared& shared, Transport::Socket socket, PeerAddress address);
    ~Connection() override;

    void start();
    /// Closes the connection if it has no session yet. Used at shutdown, where sessions are ended through their cancel
    /// tokens instead, and for login timeouts.
    void abandon_unless_session();
    /// Makes an idle session deliver its notifications, or end if the server is draining. A running fiber does both
    /// itself.
    void wake_if_idle();
    /// Closes the socket immediately, without sending pending output.
    void close_hard();
    /// Closes the oldest connection of `thread` that has not logged in yet. Returns false if there is none.
    static bool evict_oldest_login(IoThread& thread);

    // Implementation of Channel. Called on the connection's fiber.
    std::string& output() override { return output_; }
    Status send(CancelToken* token) override;
    void send_soon() override;
    Result<std::optional<Frame>> wait_frame(CancelToken* token) override;
    Result<std::optional<Frame>> buffered_frame() override;
    std::string_view buffered_input() override { return current_.rest(); }
    void keep_frame(bool keep) override { current_.keep(keep); }
    void return_to_io_thread() override;
    Result<bool> flush(CancelToken* token, Deadline deadline) override;

    // Implementation of Peer. Called on the connection's fiber.
    const PeerAddress& address() const override { return address_; }
    const TlsSession* tls() const override { return transport_.tls(); }
    bool has_buffered_input() const override;
    void start_tls() override;
    void set_stage(FrameStage stage) override { stage_ = stage; }
    CancelToken& login_token() override { return login_token_; }
    Channel& channel() override { return *this; }
    FiberExecutor& executor() override { return thread_; }

  private:
    static constexpr std::size_t kInputLimit = 256 * 1024;

    // Methods that read from the socket. They run on the I/O thread.
    void arm_read();
    void on_readable();
    void take_input();
    void await_input();
    bool read_available();
    void dispatch_input();
    void notice_closed();

    // Methods that write to the socket. They run on the I/O thread.
    void hand_over();
    void write_some();
    void arm_write();
    void lose_peer();
    Status hand_over_and_wait(CancelToken* token);
    bool wait_until_sent(CancelToken* token, Deadline deadline);
    std::size_t unsent() const { return sending_.size() - sent_; }

    // Methods that start the connection's fiber or run on it.
    void start_fiber();
    void run_fiber();
    bool open_session();
    void handle_messages();
    void finish();
    Result<std::optional<Frame>> wait_for_input(CancelToken* token);
    bool merge_incoming();
    void release_buffers();
    StatementUse* session_use() const { return session_ ? &session_->meter().use() : nullptr; }

    void on_token();
    void arm_idle_timer();
    void disarm_timer();

    IoThread& thread_;
    WireShared& shared_;
    Transport transport_;
    DirectTls direct_tls_;
    PeerAddress address_;
    FrameStage stage_ = FrameStage::kStartUp;
    const std::int64_t accepted_nanos_;

    std::vector<char> incoming_;  // received, not yet passed to the fiber
    std::string sending_;         // queued, not yet fully written to the socket
    std::size_t sent_ = 0;
    bool reading_ = false;
    bool read_paused_ = false;
    bool writing_ = false;
    bool send_scheduled_ = false;
    bool closed_ = false;  // no more input will arrive
    bool finished_ = false;
    bool sent_terminate_ = false;
    bool idle_expired_ = false;
    bool login_expired_ = false;
    CancelToken login_token_;
    Event* input_event_ = nullptr;
    Event* output_event_ = nullptr;
    TimerId timer_ = 0;

    FrameBuffer current_;
    std::string output_;
    std::unique_ptr<Session> session_;
    std::shared_ptr<const std::string> long_cancel_key_;
    std::unique_ptr<Conversation> conversation_;
    MemoryCharge session_charge_;  // for the memory that no message of the session allocates
    std::shared_ptr<Connection> keep_alive_;  // while the fiber runs
    bool fiber_running_ = false;
};

}  // namespace aerolith
