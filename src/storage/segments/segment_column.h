#pragma once

#include "common/assert.h"
#include "storage/segments/dictionary.h"
#include "storage/segments/packed_bytes.h"
#include "storage/segments/row_shape.h"
#include "storage/segments/symbol_table.h"

namespace aerolith {

/// Decodes a little-endian signed integer of 1, 2, 4 or 8 bytes.
std::int64_t signed_integer(std::string_view bytes);

/// Whether a columnar segment compresses strings. Compressed strings take about half the memory, but every scan must
/// decode them.
enum class StringCompression : std::uint8_t { kPlain, kCompressed };

/// One column of a columnar segment, encoded block by block in a single byte string. The format may differ between
/// server binaries. Immutable.
class SegmentColumn {
  public:
    enum class Form : char {
        kIntegers,  ///< any fixed-size type of up to eight bytes
        kDecimals,  ///< small numerics of one scale, as integers
        kCodes,     ///< dictionary codes
        kBytes,
        kSymbols,  ///< strings compressed with a SymbolTable
    };

    /// Returns the encoding of `values`. `ends` contains the end row of each block.
    static std::string write(const RowShape::Column& column, std::span<const RowValue> values,
                             std::span<const std::uint32_t> ends, StringCompression texts);
    /// `bytes` must be the output of write().
    SegmentColumn(const RowShape::Column& column, std::string bytes);
    SegmentColumn(const SegmentColumn&) = delete;

    const std::string& bytes() const { return bytes_; }
    std::size_t memory() const;
    Form form() const { return form_; }
    /// Returns the dictionary of a dictionary-encoded column. REQUIRES: form() is kCodes.
    const Dictionary& dictionary() const {
        DEBUG_ASSERT(form_ == Form::kCodes);
        return *dictionary_;
    }
    /// Returns the scale and magnitude of the block's values. REQUIRES: form() is kDecimals.
    DecimalForm decimal_form(std::size_t block) const;

    /// Checks the zone map: returns false only if no value of `block` is in [low, high].
    /// REQUIRES: form() is kIntegers.
    bool may_have(std::size_t block, std::int64_t low, std::int64_t high) const {
        DEBUG_ASSERT(form_ == Form::kIntegers);
        return blocks_[block].integers.greatest() >= low && blocks_[block].integers.least() <= high;
    }
    /// Decodes the selected integers, decimals or dictionary codes into the array `out`, `width` bytes each.
    void unpack_integers(std::size_t block, BlockRows rows, std::size_t width, void* out) const {
        blocks_[block].integers.unpack(rows, width, out);
    }
    /// Marks the selected NULL rows in `out`. Does nothing for kCodes, where NULL has its own code.
    void unpack_nulls(std::size_t block, BlockRows rows, Vector& out) const;
    /// Decodes the selected rows, including NULLs, into the flat vector `out`, whose strings may point into this
    /// column.
    /// REQUIRES: form() is kIntegers, kBytes or kSymbols.
    void unpack(std::size_t block, BlockRows rows, Vector& out) const;

    /// Scratch space for a value that value() has to decode.
    struct ScratchSpace {
        std::array<char, 16> number;
        std::string text;
    };
    /// Returns one value in its row format. The result may point into `room`.
    RowValue value(std::size_t block, std::uint32_t row, ScratchSpace& room) const;

  private:
    struct Block {
        const char* nulls = nullptr;  // one bit per row; nullptr if no NULLs
        PackedIntegers integers;
        PackedBytes texts;

        bool is_null(std::size_t row) const { return nulls && (nulls[row / 8] >> row % 8 & 1); }
    };

    void decode(std::span<std::string_view> texts, Arena& heap) const;

    const std::string bytes_;
    const PhysicalKind kind_;
    Form form_;
    int scale_;
    std::optional<Dictionary> dictionary_;
    std::unique_ptr<const SymbolTable> symbols_;
    std::vector<Block> blocks_;
};

using SegmentColumnPtr = std::shared_ptr<const SegmentColumn>;

}  // namespace aerolith
