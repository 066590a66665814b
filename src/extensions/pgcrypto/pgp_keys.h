#pragma once

#include "extensions/pgcrypto/pgp_format.h"

namespace aerolith::pgcrypto {

/// The RSA or Elgamal encryption subkey of an OpenPGP key (RFC 4880, section 5.5).
class PgpKey {
  public:
    static constexpr std::size_t kIdSize = 8;
    enum class Use : std::uint8_t { kIdentify, kEncrypt, kDecrypt };

    /// Reads the only encryption subkey of a public or secret key. `password` unlocks the key for kDecrypt.
    static Result<PgpKey> read(std::string_view data, Use use, NullableBytes password = {});

    const std::string& id() const { return id_; }
    /// Returns the body of a session key packet. `session` is the cipher's ID followed by its key.
    Result<std::string> wrap(std::string_view session) const;
    /// Reverses wrap(). REQUIRES: the key was read for kDecrypt.
    Result<std::string> unwrap(std::string_view body) const;

  private:
    /// Returns false for a key that cannot encrypt.
    Result<bool> read_public(PgpReader& reader);
    Status read_secret(PgpReader& reader, NullableBytes password);

    std::uint32_t algorithm_ = 0;
    // Big-endian integers. RSA: n, e and d. Elgamal: p, g, y and x.
    std::string modulus_, generator_, public_, secret_;
    std::string id_;
};

}  // namespace aerolith::pgcrypto
