#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/result.h"

namespace aerolith {

/// A bit string. The first bit is the most significant bit of the first byte. The storage format is `number of bits
/// (u32, little endian) | bytes`, with unused trailing bits set to 0.
class Bits {
  public:
    explicit Bits(std::size_t size) : size_(size), bytes_((size + 7) / 8, '\0') {}
    Bits(std::size_t size, std::string_view bytes) : size_(size), bytes_(bytes) { clear_rest(); }

    static Bits load(std::string_view stored);
    void store(std::string& out) const;

    std::size_t size() const { return size_; }
    const std::string& bytes() const { return bytes_; }
    bool operator[](std::size_t at) const { return bytes_[at / 8] >> (7 - at % 8) & 1; }
    void set(std::size_t at, bool one);
    /// Returns up to `count` bits starting at `at`. The range is clamped to the end of the string.
    Bits part(std::size_t at, std::size_t count) const;
    /// Returns a copy that is truncated or zero-padded on the right to `size` bits.
    Bits resized(std::size_t size) const;
    void append(const Bits& more);
    bool operator==(const Bits&) const = default;

  private:
    void clear_rest();

    std::size_t size_;
    std::string bytes_;
};

/// Parses binary digits with an optional 'b' prefix, or hexadecimal digits with an 'x' prefix. Fails with 22P02 on an
/// invalid digit.
Result<Bits> parse_bits(std::string_view text);
int compare_bits(const Bits& left, const Bits& right);

}  // namespace aerolith
