#pragma once

#include <cstdint>
#include <forward_list>
#include <string>
#include <string_view>

#include "common/result.h"
#include "types/text/encoding.h"

namespace aerolith {

/// Reads the fields of a message body. Never reads past the end: a truncated field fails with 08P01, as in PostgreSQL.
class MessageReader {
  public:
    explicit MessageReader(std::string_view body, const Encoding* encoding = nullptr)
        : rest_(body), encoding_(encoding) {}

    Result<char> byte();
    Result<std::int16_t> int16();
    Result<std::int32_t> int32();
    Result<std::string_view> bytes(std::size_t count);
    /// Reads a NUL-terminated string in the client's encoding and returns it as UTF-8. The result is valid as long as
    /// the reader and the body. Fails with 22021 if the string is not valid in that encoding.
    Result<std::string_view> text();
    /// Fails with 08P01 if any bytes remain unread.
    Status finish() const;

  private:
    std::string_view rest_;
    const Encoding* encoding_;  // nullptr means UTF-8
    std::forward_list<std::string> decoded_;
};

}  // namespace aerolith
