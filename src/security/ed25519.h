#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/result.h"

namespace aerolith {

using PublicKey = std::array<std::uint8_t, 32>;
using Ed25519Signature = std::array<std::uint8_t, 64>;

/// A key that signs (RFC 8032). About 16 us per signature.
class SigningKey {
  public:
    /// An Ed25519 private key in PEM form.
    static Result<SigningKey> from_pem(const std::string& pem);
    /// For keys of tests.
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

/// Of an Ed25519 key in PEM form, a public one or a private one.
Result<PublicKey> public_key_of(const std::string& pem);

/// About 42 us.
bool is_signed_by(const PublicKey& key, std::string_view bytes, const Ed25519Signature& signature);

}  // namespace aerolith
