#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

struct evp_md_ctx_st;

namespace aerolith {

/// A SHA-256 hash.
using Digest = std::array<std::uint8_t, 32>;

/// Returns the SHA-256 hash of `bytes`.
Digest digest_of(std::string_view bytes);

/// Computes the SHA-256 hash of input that arrives in pieces.
class DigestStream {
  public:
    DigestStream();
    void add(std::string_view bytes);
    /// Returns the hash of all added bytes. REQUIRES: no method is called afterwards.
    Digest finish();

  private:
    std::unique_ptr<evp_md_ctx_st, void (*)(evp_md_ctx_st*)> state_;
};

inline std::string_view bytes_of(const Digest& digest) {
    return {reinterpret_cast<const char*>(digest.data()), digest.size()};
}
/// Returns `bytes` as lowercase hexadecimal digits.
std::string to_hex(std::string_view bytes);

/// Returns the bytes of a string as the pointer type that OpenSSL and libsodium take.
inline const unsigned char* octets(std::string_view bytes) {
    return reinterpret_cast<const unsigned char*>(bytes.data());
}
inline unsigned char* octets(std::string& bytes) {
    return reinterpret_cast<unsigned char*>(bytes.data());
}

}  // namespace aerolith
