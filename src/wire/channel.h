#pragma once

#include <optional>
#include <string>

#include "common/result.h"
#include "runtime/wait.h"
#include "wire/protocol/frame.h"

namespace aerolith {

/// The connection as the protocol sees it; a socket behind it, or memory in tests. Called on the
/// connection's fiber.
class Channel {
  public:
    /// Output beyond this is handed to the socket at once.
    static constexpr std::size_t kOutputLimit = 64 * 1024;
    /// So much may be on its way while more is made.
    static constexpr std::size_t kUnsentLimit = 1024 * 1024;

    virtual ~Channel() = default;

    /// What is to be sent: whole messages are appended here.
    virtual std::string& output() = 0;
    /// Hands the output over; parks while much of the last, or kUnsentLimit of this, is unsent. Fails with 08006
    /// when the peer is gone, with the token's error when that is cancelled meanwhile.
    virtual Status send(CancelToken* token) = 0;
    /// Hands the output over once nothing is left to do, without waiting.
    virtual void send_soon() = 0;

    /// The next message; parks until it is there. nullopt: the peer is gone. Valid until the next
    /// call.
    virtual Result<std::optional<Frame>> wait_frame(CancelToken* token) = 0;
    /// The same when it is already there; nullopt otherwise.
    virtual Result<std::optional<Frame>> buffered_frame() = 0;
    /// The type of the message behind the one at hand, when it is already there.
    virtual std::optional<char> next_type() = 0;
    /// Keeps the message at hand valid until keep(false), whatever else is read.
    virtual void keep_frame(bool keep) = 0;

    /// Back to the connection's own thread, after a statement that may have changed it.
    virtual void return_to_io_thread() = 0;
};

}  // namespace aerolith
