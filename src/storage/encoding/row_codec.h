#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"

namespace aerolith {

// Row format, little endian. This on-disk format must never change.
//
//   row      = version(u16) flags(u8) bitmap fixed ends bytes [note]
//   version  = the table's layout version when the row was written; columns added later are absent
//   flags    = bit 0: some column is NULL; bit 1: ends are u32 instead of u16 (rows over 64 kB); bit 2: there is a note
//   bitmap   = bit c (byte c / 8, bit c % 8) set: column c is NULL; one bit per column of the layout
//   fixed    = the fixed-size columns in column order; a NULL is stored as zeros
//   ends     = per variable-size column, in column order: its end offset from the start of `bytes`
//   note     = key size(u32): the key to which the previous row of this key has moved; see key_reuse.h

/// The storage class of a column in a row: a fixed number of bytes, or variable size.
enum class PhysicalKind : std::uint8_t { kFixed1, kFixed2, kFixed4, kFixed8, kFixed16, kVariable };

/// Returns the size in bytes, or 0 for kVariable.
std::size_t fixed_size(PhysicalKind kind);

/// A column value to encode. For a fixed-size column, `bytes` must have exactly that size.
struct RowValue {
    bool is_null = false;
    std::string_view bytes;
};

/// Encodes and decodes the rows of one layout version of a table. Immutable, and built once per table version.
class RowLayout {
  public:
    RowLayout() = default;
    RowLayout(std::uint16_t version, std::vector<PhysicalKind> kinds);

    std::uint16_t version() const { return version_; }
    std::size_t column_count() const { return kinds_.size(); }
    PhysicalKind kind(std::size_t column) const { return kinds_[column]; }

    /// Encodes a row into `out`, replacing its content. REQUIRES: `values` has one element per column.
    void encode(std::span<const RowValue> values, std::string& out) const;

    /// Validates the version, size and offsets of `row`, and fails with kDataCorrupted if they are wrong. The methods
    /// that read columns require a row that passes this check.
    Status check(std::string_view row) const;
    bool is_null(std::string_view row, std::size_t column) const {
        return (row[2] & kHasNulls) &&
               (static_cast<std::uint8_t>(row[kBitmapAt + column / 8]) >> (column % 8) & 1);
    }
    const char* fixed_at(std::string_view row, std::size_t column) const {
        return row.data() + places_[column];
    }
    std::string_view variable_at(std::string_view row, std::size_t column) const;

    // Sets `nulls[r]` to 1 if `column` is NULL in `rows[r]`, and to 0 otherwise.
    void decode_nulls(std::span<const std::string_view> rows, std::size_t column,
                      std::uint8_t* nulls) const;
    /// Copies the fixed-size `column` of each row into the array `out`. NULLs are copied as zeros.
    void decode_fixed(std::span<const std::string_view> rows, std::size_t column, void* out) const;
    /// Sets `out[r]` to a view of the variable-size `column` inside `rows[r]`. NULLs yield empty views.
    void decode_variable(std::span<const std::string_view> rows, std::size_t column,
                         std::string_view* out) const;

  private:
    template <class End>
    bool has_ends(std::string_view row) const;
    template <class End>
    std::string_view between_ends(std::string_view row, std::size_t place) const;

    static constexpr std::size_t kBitmapAt = 3;
    static constexpr std::uint8_t kHasNulls = 1;
    static constexpr std::uint8_t kWideEnds = 2;

    std::uint16_t version_ = 0;
    std::vector<PhysicalKind> kinds_;
    std::vector<std::uint32_t>
        places_;  // fixed: offset in the row; variable: ordinal among the variable columns
    std::uint32_t variable_count_ = 0;
    std::uint32_t ends_at_ = 0;
};

/// Returns the layout version that `row` was written with, which selects the RowLayout to decode it.
Result<std::uint16_t> row_version(std::string_view row);

}  // namespace aerolith
