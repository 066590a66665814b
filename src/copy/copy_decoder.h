#pragma once

#include <optional>
#include <string>

#include "types/text/encoding.h"

namespace aerolith {

/// Converts a COPY FROM stream to UTF-8. A character may span input chunks. An encoding error is reported only after
/// the preceding lines have been returned.
class CopyDecoder {
  public:
    explicit CopyDecoder(const Encoding& encoding) : encoding_(&encoding) {}

    /// Appends the converted `piece` to `out`. If valid lines precede an invalid one, appends them and fails on the
    /// next call.
    Status append(std::string_view piece, std::string& out);
    /// Ends the stream. Fails if an error is pending or the stream ends inside a character.
    Status finish(std::string& out);

  private:
    Status append_lines(std::string_view text, std::string& out);

    const Encoding* encoding_;
    std::string begun_;  // an incomplete character from the previous chunk
    std::optional<Error> failure_;
};

}  // namespace aerolith
