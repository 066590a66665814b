#pragma once

#include <string>
#include <string_view>

// MD5, for the protocols that prescribe it. Thread-safe.
namespace aerolith {

/// Returns the MD5 hash as 16 raw bytes.
std::string md5_hash(std::string_view bytes);
/// Returns the HMAC-MD5 of `bytes` as 16 raw bytes.
std::string hmac_md5(std::string_view key, std::string_view bytes);

}  // namespace aerolith
