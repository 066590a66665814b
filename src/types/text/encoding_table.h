#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "types/text/encoding.h"

namespace aerolith {

/// A two-way mapping between an encoding's non-ASCII characters and Unicode. Contains only characters that round-trip
/// through iconv.
class EncodingTable {
  public:
    explicit EncodingTable(const Encoding& encoding);

    /// Returns the code point of an encoded character, or 0 if it has no mapping.
    char32_t decode(std::string_view character) const;
    /// Appends the encoding of `code` to `out`. Returns false if it has no mapping.
    bool encode(char32_t code, std::string& out) const;

  private:
    std::vector<std::pair<std::uint32_t, char32_t>> by_bytes_;
    std::vector<std::pair<char32_t, std::uint32_t>> by_code_;
};

/// Returns the table for `encoding`, building it on first use. Thread-safe. REQUIRES: the encoding has a converter.
const EncodingTable& encoding_table(const Encoding& encoding);

}  // namespace aerolith
