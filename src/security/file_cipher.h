#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace aerolith {

/// The size of an AES-256 key.
inline constexpr std::size_t kAesKeyBytes = 32;

/// Encrypts the content of one file with AES-256-CTR (NIST SP 800-38A). The counter is the offset divided by 16, so the
/// caller must never encrypt two contents at one offset with one salt. Does not authenticate. Thread-safe.
class FileCipher {
  public:
    /// Derives the file's key from `data_key` and a random `salt`, with HKDF-SHA-256 (RFC 5869).
    FileCipher(std::string_view data_key, std::string_view salt);

    /// Encrypts or decrypts `bytes`, located at `offset` in the file, into `out`, which may be `bytes.data()`.
    void apply(std::string_view bytes, std::uint64_t offset, char* out) const;
    /// Returns 32 public bytes that differ if the data key or the salt differs.
    const std::string& check_value() const { return check_value_; }

  private:
    std::string key_, check_value_;
};

}  // namespace aerolith
