#pragma once

#include <optional>
#include <string>

#include "common/result.h"
#include "runtime/wait.h"
#include "wire/protocol/frame.h"

namespace aerolith {

/// The message stream of one connection, backed by a socket or, in tests, by memory. All methods are called on the
/// connection's fiber.
class Channel {
  public:
    /// Buffered output beyond this many bytes is sent immediately.
    static constexpr std::size_t kOutputLimit = 64 * 1024;
    /// The number of bytes that may be queued for the socket while more output is produced.
    static constexpr std::size_t kUnsentLimit = 1024 * 1024;

    virtual ~Channel() = default;

    /// Returns the output buffer, to which callers append complete messages.
    virtual std::string& output() = 0;
    /// Queues the output buffer for sending. Parks the fiber while more than kOutputLimit bytes of earlier output, or
    /// more than kUnsentLimit bytes in total, are unsent. Fails with 08006 if the peer has disconnected, and with the
    /// token's error if it is canceled while waiting.
    virtual Status send(CancelToken* token) = 0;
    /// Queues the output buffer without waiting. It is sent when the fiber next parks or ends.
    virtual void send_soon() = 0;

    /// Returns the next message, parking the fiber until it arrives, or `nullopt` if the peer has disconnected. The
    /// frame is valid until the next call.
    virtual Result<std::optional<Frame>> wait_frame(CancelToken* token) = 0;
    /// Returns the next message if it has already arrived, and `nullopt` otherwise.
    virtual Result<std::optional<Frame>> buffered_frame() = 0;
    /// Returns the bytes after the current message that have already arrived, valid as long as that message.
    virtual std::string_view buffered_input() = 0;
    /// If `keep` is true, the current message stays valid while further messages are read, until keep_frame(false) is
    /// called.
    virtual void keep_frame(bool keep) = 0;

    /// Moves the fiber back to the connection's I/O thread, after a statement that may have moved it to another thread.
    virtual void return_to_io_thread() = 0;

    /// Like send(), but waits until the socket has accepted all output, and leaves the fiber on the I/O thread. Returns
    /// false if `deadline` passes or the token is canceled first.
    virtual Result<bool> flush(CancelToken* token, Deadline deadline) = 0;
};

}  // namespace aerolith
