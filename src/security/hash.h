#pragma once

#include <string>
#include <string_view>

namespace aerolith {

inline constexpr std::size_t kSha256Bytes = 32;

/// Returns the SHA-256 hash as 32 raw bytes.
std::string sha256(std::string_view bytes);
/// Returns the HMAC-SHA-256 of `bytes` as 32 raw bytes.
std::string hmac_sha256(std::string_view key, std::string_view bytes);
/// Derives a 32-byte key using PBKDF2 with HMAC-SHA-256.
std::string pbkdf2_sha256(std::string_view password, std::string_view salt, int iterations);
/// Compares two strings in time that does not depend on their contents, to prevent timing attacks.
bool equal_secrets(std::string_view left, std::string_view right);

}  // namespace aerolith
