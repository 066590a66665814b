#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace aerolith {

/// Returns `bytes` in base64 (RFC 4648) with the standard alphabet, with padding and without line breaks.
std::string base64_encode(std::string_view bytes);
/// Decodes base64. Returns nullopt unless `text` is exactly what base64_encode() would produce.
std::optional<std::string> base64_decode(std::string_view text);

}  // namespace aerolith
