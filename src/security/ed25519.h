#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/result.h"

namespace aerolith {

using PublicKey = std::array<std::uint8_t, 32>;
using Ed25519Signature = std::array<std::uint8_t, 64>;

/// An Ed25519 private key (RFC 8032). Signing takes about 16 microseconds. The destructor erases the key from memory.
class SigningKey {
  public:
    /// Parses an Ed25519 private key in PEM format. Fails with F0000 for any other input.
    static Result<SigningKey> from_pem(const std::string& pem);
    /// Derives a key deterministically from `seed`. Tests use this to create keys.
    static SigningKey from_seed(const std::array<std::uint8_t, 32>& seed);
    ~SigningKey();
    SigningKey(const SigningKey&) = default;
    SigningKey& operator=(const SigningKey&) = default;

    Ed25519Signature sign(std::string_view bytes) const;
    const PublicKey& public_key() const { return public_key_; }

  private:
    SigningKey() = default;
    std::array<std::uint8_t, 64> secret_{};
    PublicKey public_key_{};
};

/// Returns the public key of a PEM-encoded Ed25519 key, which may be a public or a private key.
Result<PublicKey> public_key_of(const std::string& pem);

/// Returns true if `signature` is a valid signature of `bytes` under `key`. Takes about 42 microseconds.
bool is_signed_by(const PublicKey& key, std::string_view bytes, const Ed25519Signature& signature);

}  // namespace aerolith
