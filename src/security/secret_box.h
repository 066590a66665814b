#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/result.h"

namespace aerolith {

/// Authenticated encryption with a passphrase, using libsodium. The key is derived with Argon2id (RFC 9106; 3 passes
/// over 64 MiB), and data is encrypted with XChaCha20-Poly1305 and random nonces. These parameters are part of the
/// on-disk format and must never change. Thread-safe.
class SecretBox {
  public:
    static constexpr std::size_t kSaltBytes = 16;

    /// Derives the key from `passphrase` and a salt of kSaltBytes bytes. Deliberately slow: takes 100 ms or more.
    static Result<SecretBox> derive(std::string_view passphrase, std::string_view salt);
    /// Derives the key quickly from `secret`, which must be random and too long to guess.
    static SecretBox of_random_secret(std::string_view secret);

    /// Encrypts `plain` and returns the nonce, ciphertext and tag, concatenated. `label` identifies the content and is
    /// authenticated as associated data: open() must be given the same label.
    std::string seal(std::string_view plain, std::string_view label) const;
    /// Decrypts the result of seal(). Returns nullopt if the key or label differs or the data was modified.
    std::optional<std::string> open(std::string_view sealed, std::string_view label) const;

  private:
    explicit SecretBox(std::string key) : key_(std::move(key)) {}

    std::string key_;
};

}  // namespace aerolith
