#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace aerolith {

/// Compresses short texts so that each can be read by itself: up to 255 strings of up to eight bytes have a
/// code of one byte, and any other byte takes two (FSST: Boncz, Neumann and Leis, VLDB 2020). Immutable.
class SymbolTable {
  public:
    /// A code gives at most so many bytes.
    static constexpr std::size_t kSymbolBytes = 8;

    /// For texts like these; it looks at some of them.
    static SymbolTable train(std::span<const std::string_view> texts);
    /// Takes from the front what write() has made, which only this program reads.
    explicit SymbolTable(std::string_view& bytes);
    void write(std::string& out) const;

    /// Appends the codes.
    void encode(std::string_view text, std::string& out) const;
    /// The end of the text. `out` has room for kSymbolBytes for each code.
    char* decode(std::string_view codes, char* out) const;

  private:
    static constexpr std::uint8_t kEscape = 255;

    explicit SymbolTable(std::span<std::string_view> symbols);
    /// Of the longest symbol that the text begins with. REQUIRES: it is not empty.
    std::uint8_t code_of(std::string_view text) const;

    // By their first byte, and then the longest first.
    std::array<std::uint64_t, kEscape> symbols_{};
    std::array<std::uint8_t, kEscape> lengths_{};
    std::array<std::uint8_t, 257> first_with_{};  // by a first byte, and the end
};

}  // namespace aerolith
