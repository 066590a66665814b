#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace aerolith {

/// Compresses short strings so that each can be decoded independently (FSST: Boncz, Neumann and Leis, VLDB 2020). Up to
/// 255 symbols of up to eight bytes have a one-byte code; any other byte is escaped and takes two. Immutable.
class SymbolTable {
  public:
    /// Maximum number of bytes that one code decodes to.
    static constexpr std::size_t kSymbolBytes = 8;

    /// Returns a table trained on a sample of `texts`.
    static SymbolTable train(std::span<const std::string_view> texts);
    /// Decodes the output of write() and removes it from the front of `bytes`. The format may differ between server
    /// binaries.
    explicit SymbolTable(std::string_view& bytes);
    void write(std::string& out) const;

    /// Appends the compressed form of `text` to `out`.
    void encode(std::string_view text, std::string& out) const;
    /// Decompresses `codes` into `out` and returns the end of the output.
    /// REQUIRES: `out` has space for kSymbolBytes bytes per code.
    char* decode(std::string_view codes, char* out) const;

  private:
    static constexpr std::uint8_t kEscape = 255;

    explicit SymbolTable(std::span<std::string_view> symbols);
    /// Returns the code of the longest symbol that is a prefix of `text`, or kEscape. REQUIRES: `text` is not empty.
    std::uint8_t code_of(std::string_view text) const;

    // Sorted by first byte, then by descending length.
    std::array<std::uint64_t, kEscape> symbols_{};
    std::array<std::uint8_t, kEscape> lengths_{};
    // First code for each leading byte, followed by the number of codes.
    std::array<std::uint8_t, 257> first_with_{};
};

}  // namespace aerolith
