#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/result.h"

namespace aerolith {

/// Authenticated encryption under a passphrase, by libsodium: Argon2id (RFC 9106; 3 passes over 64 MiB)
/// makes the key, XChaCha20-Poly1305 with random nonces the rest. On disk: never change. Thread-safe.
class SecretBox {
  public:
    static constexpr std::size_t kSaltBytes = 16;

    /// Takes a tenth of a second or more.
    static Result<SecretBox> derive(std::string_view passphrase, std::string_view salt);

    /// nonce, ciphertext, tag. `label`: what it is; it opens only under the same.
    std::string seal(std::string_view plain, std::string_view label) const;
    /// Nothing: it was sealed otherwise, or changed.
    std::optional<std::string> open(std::string_view sealed, std::string_view label) const;

  private:
    explicit SecretBox(std::string key) : key_(std::move(key)) {}

    std::string key_;
};

}  // namespace aerolith
