#pragma once

#include <optional>
#include <string_view>

#include "runtime/wait.h"

namespace aerolith {

/// The connection of a replication client, on which both sides send CopyData messages at the same time. The wire
/// protocol implements it. Methods are called on the session's fiber, and may move it to the I/O thread.
class CopyBoth {
  public:
    virtual ~CopyBoth() = default;

    /// Buffers CopyBothResponse.
    virtual void begin() = 0;
    /// Buffers one CopyData message that consists of `header` and `body`. Returns the size of the buffer in bytes.
    virtual std::size_t write(std::string_view header, std::string_view body) = 0;
    /// Buffers CopyDone.
    virtual void end() = 0;
    /// Sends the buffer. Returns false if the socket has not accepted all output by `deadline`. Fails with 08006 if the
    /// client has disconnected.
    virtual Result<bool> flush(CancelToken& cancel, Deadline deadline) = 0;

    /// Returns the next CopyData message without waiting, or nullopt if there is none. The view is valid until the next
    /// call. Fails if the client has sent Terminate or violated the protocol.
    virtual Result<std::optional<std::string_view>> poll() = 0;
    /// Returns whether poll() has found the client's CopyDone since begin().
    virtual bool is_done() const = 0;
};

}  // namespace aerolith
