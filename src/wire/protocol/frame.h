#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "common/result.h"

namespace aerolith {

/// A received message: its type byte (0 for a startup packet) and the bytes after the length field.
struct Frame {
    char type = 0;
    std::string_view body;
    /// Set if the body was skipped because there is no memory for it.
    const Error* refusal = nullptr;
};

/// The phase of a connection, which determines the valid message types and their maximum length.
enum class FrameStage : std::uint8_t {
    kStartUp,
    kAuthentication,
    kAuthenticationToken,  ///< allows the size of an OAuth token or a Kerberos ticket
    kSession
};

inline constexpr std::size_t kMaxUnauthenticatedFrame = 10'000;
inline constexpr std::size_t kMaxTokenFrame = 65'535;
inline constexpr std::size_t kMaxSmallFrame = 10'000;
inline constexpr std::size_t kMaxLargeFrame = 0x3fffffff - 1;

/// Returns the total size in bytes of the message at the start of `input`, or `nullopt` if its header is incomplete.
/// Fails with 08P01, which ends the connection, as soon as the type or length is invalid, without waiting for the body.
Result<std::optional<std::size_t>> frame_size(std::string_view input, FrameStage stage);

/// Returns the message at the start of `input`.
/// REQUIRES: its frame_size() is at most input.size().
Frame frame_at(std::string_view input, FrameStage stage);

}  // namespace aerolith
