#include "api/http/websocket_frames.h"

#include <openssl/sha.h>

#include "api/core/json.h"
#include "common/bytes.h"
#include "security/base64.h"

namespace aerolith::api {

/// These values of the 7-bit length announce a length of 16 or 64 bits.
constexpr std::size_t kFrameLength16 = 126, kFrameLength64 = 127, kFrameMaskBytes = 4;

std::size_t WebSocketReader::header_size() const {
    if (header_read_ < 2 || !(header_[1] & 0x80)) return 2;
    const std::size_t length = header_[1] & 0x7F;
    return 2 + (length == kFrameLength64 ? 8 : length == kFrameLength16 ? 2 : 0) + kFrameMaskBytes;
}

/// Returns a close code if the header is not acceptable, and 0 otherwise.
std::uint16_t WebSocketReader::begin_frame(std::uint64_t max_message_bytes) {
    if ((header_[0] & 0x70) || !(header_[1] & 0x80)) return kCloseProtocolError;
    payload_read_ = 0;
    payload_size_ = header_read_ == 2 + kFrameMaskBytes ? header_[1] & 0x7F : 0;
    for (std::size_t at = 2; at < header_read_ - kFrameMaskBytes; ++at)
        payload_size_ = payload_size_ << 8 | header_[at];
    if (is_control())
        return is_final() && payload_size_ < kFrameLength16 && opcode() <= WebSocketOpcode::kPong
                   ? 0
                   : kCloseProtocolError;
    if (opcode() == WebSocketOpcode::kBinary) return kCloseUnsupportedData;
    if (opcode() != (is_fragmented_ ? WebSocketOpcode::kContinuation : WebSocketOpcode::kText))
        return kCloseProtocolError;
    is_fragmented_ = !is_final();
    return payload_size_ > max_message_bytes || text_.size() + payload_size_ > max_message_bytes
               ? kCloseTooBig
               : 0;
}

WebSocketReader::Message WebSocketReader::take_message() {
    if (!is_control()) {
        if (!check_request_text(text_).ok()) return {.close_code = kCloseInvalidData};
        return {WebSocketOpcode::kText, std::exchange(text_, {})};
    }
    if (opcode() != WebSocketOpcode::kClose || control_.empty())
        return {opcode(), std::exchange(control_, {})};
    const std::uint16_t code = control_.size() < 2 ? 0 : load_big<std::uint16_t>(control_.data());
    const bool is_valid = (code >= 1000 && code <= 1003) || (code >= 1007 && code <= 1014) ||
                          (code >= 3000 && code < 5000);
    return {.close_code = is_valid ? code : kCloseProtocolError};
}

std::optional<WebSocketReader::Message> WebSocketReader::read(std::string_view& input,
                                                              std::uint64_t max_message_bytes) {
    while (!input.empty()) {
        if (header_read_ < header_size()) {
            header_[header_read_++] = static_cast<std::uint8_t>(input.front());
            input.remove_prefix(1);
            if (header_read_ < header_size()) continue;
            if (const std::uint16_t code = begin_frame(max_message_bytes))
                return Message{.close_code = code};
        }
        std::string& payload = is_control() ? control_ : text_;
        const std::uint8_t* mask = &header_[header_read_ - kFrameMaskBytes];
        for (; payload_read_ < payload_size_ && !input.empty(); input.remove_prefix(1))
            payload += static_cast<char>(input.front() ^ mask[payload_read_++ % kFrameMaskBytes]);
        if (payload_read_ < payload_size_) break;
        header_read_ = 0;
        if (is_final()) return take_message();
    }
    return std::nullopt;
}

void append_websocket_frame(WebSocketOpcode opcode, std::string_view payload, std::string& out) {
    out += static_cast<char>(0x80 | static_cast<int>(opcode));
    if (payload.size() < kFrameLength16) {
        out += static_cast<char>(payload.size());
    } else if (payload.size() <= UINT16_MAX) {
        out += static_cast<char>(kFrameLength16);
        append_big(out, static_cast<std::uint16_t>(payload.size()));
    } else {
        out += static_cast<char>(kFrameLength64);
        append_big(out, std::uint64_t{payload.size()});
    }
    out += payload;
}

std::string websocket_accept_value(std::string_view key) {
    const std::string text = std::string(key) + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
    unsigned char hash[SHA_DIGEST_LENGTH];
    SHA1(reinterpret_cast<const unsigned char*>(text.data()), text.size(), hash);
    return base64_encode({reinterpret_cast<const char*>(hash), sizeof(hash)});
}

}  // namespace aerolith::api
