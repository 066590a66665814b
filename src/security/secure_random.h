#pragma once

#include <cstddef>
#include <string>

namespace aerolith {

/// Returns `count` cryptographically secure random bytes, suitable for keys, salts and nonces.
std::string secure_random_bytes(std::size_t count);

}  // namespace aerolith
