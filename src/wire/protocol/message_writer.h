#pragma once

#include <exception>
#include <string>
#include <string_view>

#include "common/bytes.h"

namespace aerolith {

/// Appends one backend message to an output buffer. The destructor fills in the length or, if an exception is
/// propagating, removes the partial message.
class MessageWriter {
  public:
    MessageWriter(std::string& out, char type) : out_(out) {
        length_at_ = out_.size() + 1;
        out_.append(5, '\0');  // one append, so the header is never partial
        out_[length_at_ - 1] = type;
    }
    ~MessageWriter() {
        if (std::uncaught_exceptions() > 0) [[unlikely]] {
            out_.resize(length_at_ - 1);
            return;
        }
        auto length = static_cast<std::uint32_t>(out_.size() - length_at_);
        store_little(out_.data() + length_at_, byte_swap(length));
    }
    MessageWriter(const MessageWriter&) = delete;
    MessageWriter& operator=(const MessageWriter&) = delete;

    MessageWriter& byte(char value) {
        out_.push_back(value);
        return *this;
    }
    MessageWriter& int16(std::int16_t value) {
        append_big(out_, value);
        return *this;
    }
    MessageWriter& int32(std::int32_t value) {
        append_big(out_, value);
        return *this;
    }
    MessageWriter& bytes(std::string_view value) {
        out_.append(value);
        return *this;
    }
    /// Appends a NUL-terminated string. `value` is cut at an embedded NUL, which would otherwise corrupt the rest of
    /// the message.
    MessageWriter& text(std::string_view value) {
        out_.append(value.substr(0, value.find('\0')));
        out_.push_back('\0');
        return *this;
    }

  private:
    std::string& out_;
    std::size_t length_at_;
};

/// Appends a message that has a type and no body.
inline void write_empty_message(std::string& out, char type) {
    const MessageWriter message(out, type);
}

}  // namespace aerolith
