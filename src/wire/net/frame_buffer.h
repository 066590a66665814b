#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "common/statement_meter.h"
#include "wire/protocol/frame.h"

namespace aerolith {

/// The input that a connection has received and not handled yet. The memory for a large message is requested when its
/// header arrives. If it is refused, the message is skipped, and take() reports it with Frame::refusal.
class FrameBuffer {
  public:
    /// Moves `incoming` to the end of the buffer, which invalidates the frames that are not kept. `use` is the session
    /// that is charged, or nullptr before the login.
    void append(std::vector<char>& incoming, FrameStage stage, StatementUse* use);
    /// Removes and returns the next message, or returns `nullopt` if it is incomplete. Fails like frame_size().
    Result<std::optional<Frame>> take(FrameStage stage);
    /// Returns whether take() would return a message or fail.
    bool is_ready(FrameStage stage) const;
    /// Returns the bytes after the last message that was taken.
    std::string_view rest() const { return {bytes_.data() + taken_, bytes_.size() - taken_}; }
    /// Implements Channel::keep_frame().
    void keep(bool keeps);
    /// Frees the buffer if it is empty and has room for more than `bytes`.
    void shrink(std::size_t bytes);

  private:
    void reserve_or_skip(FrameStage stage, StatementUse& use);

    std::vector<char> bytes_;
    std::vector<char> kept_;
    std::size_t taken_ = 0;
    std::size_t bytes_to_skip_ = 0;
    char refused_type_ = 0;  // of a skipped message that take() has not reported yet
    Status refusal_;
};

}  // namespace aerolith
