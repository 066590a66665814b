#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "common/result.h"
#include "envelope.pb.h"

namespace aerolith {

/// frame = length of the envelope (4 bytes, big-endian), envelope (rpc/envelope.proto)
inline constexpr std::size_t kFrameHeaderBytes = 4;
inline constexpr std::size_t kMaxEnvelopeBytes = 256 * 1024 * 1024;
/// An upper bound on the bytes that an envelope has besides its body.
inline constexpr std::size_t kEnvelopeOverhead = 1024;
/// The largest message or request body that still fits into an envelope.
inline constexpr std::size_t kMaxPeerBodyBytes = kMaxEnvelopeBytes - kEnvelopeOverhead;

/// REQUIRES: the envelope is not longer than kMaxEnvelopeBytes.
std::string encode_frame(const proto::Envelope& envelope);

/// Splits a byte stream into envelopes.
class FrameReader {
  public:
    void append(std::string_view bytes);
    /// Returns the next envelope, or `nullopt` if it is incomplete. Fails with 08P01 if it is malformed or exceeds the
    /// limit.
    Result<std::optional<proto::Envelope>> next();
    void set_limit(std::size_t bytes) { limit_ = bytes; }

  private:
    /// A buffer that a long frame has grown beyond this size is freed once it is empty.
    static constexpr std::size_t kKeptBytes = 1024 * 1024;

    std::string bytes_;
    std::size_t taken_ = 0;
    std::size_t limit_ = kMaxEnvelopeBytes;
};

}  // namespace aerolith
