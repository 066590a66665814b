#pragma once

#include <exception>
#include <string>
#include <string_view>

#include "common/bytes.h"

namespace aerolith {

/// Appends one message to an output buffer; its length is filled in when the writer goes out of
/// scope. An exception in the middle of a message takes its beginning back.
class MessageWriter {
  public:
    MessageWriter(std::string& out, char type) : out_(out) {
        length_at_ = out_.size() + 1;
        out_.append(5, '\0');  // at once: all of it, or nothing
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
    /// Zero-terminated: a zero in it would end it for the client, and garble the rest.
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
