#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

// The framing of RFC 6455, without extensions. Beast's implementation is tied to its own asynchronous streams.
namespace aerolith::api {

enum class WebSocketOpcode : std::uint8_t {
    kContinuation = 0,
    kText = 1,
    kBinary = 2,
    kClose = 8,
    kPing = 9,
    kPong = 10
};

inline constexpr std::uint16_t kCloseNormal = 1000, kCloseGoingAway = 1001,
                               kCloseProtocolError = 1002, kCloseUnsupportedData = 1003,
                               kCloseInvalidData = 1007, kClosePolicyViolation = 1008,
                               kCloseTooBig = 1009, kCloseInternalError = 1011,
                               kCloseTryAgainLater = 1013, kCloseNotAuthenticated = 4408;

/// Reassembles the messages of a client from any division of its byte stream.
class WebSocketReader {
  public:
    struct Message {
        WebSocketOpcode opcode = WebSocketOpcode::kClose;
        std::string payload;
        /// For kClose, the status to reply with. A violation of the protocol is also reported as kClose.
        std::uint16_t close_code = kCloseNormal;
    };

    /// Consumes `input` up to the end of the next text message or control frame, and returns that. Returns nullopt
    /// after consuming all input. Must not be called after kClose.
    std::optional<Message> read(std::string_view& input, std::uint64_t max_message_bytes);
    std::size_t buffered_bytes() const { return text_.size(); }

  private:
    std::size_t header_size() const;
    WebSocketOpcode opcode() const { return static_cast<WebSocketOpcode>(header_[0] & 0x0F); }
    bool is_final() const { return header_[0] & 0x80; }
    bool is_control() const { return header_[0] & 0x08; }
    std::uint16_t begin_frame(std::uint64_t max_message_bytes);
    Message take_message();

    std::array<std::uint8_t, 14> header_{};
    std::size_t header_read_ = 0;
    std::uint64_t payload_size_ = 0, payload_read_ = 0;
    bool is_fragmented_ = false;
    std::string text_, control_;
};

/// Appends an unfragmented frame of a server to `out`.
void append_websocket_frame(WebSocketOpcode opcode, std::string_view payload, std::string& out);
/// Returns the Sec-WebSocket-Accept header for a Sec-WebSocket-Key.
std::string websocket_accept_value(std::string_view key);

}  // namespace aerolith::api
