#pragma once

#include "common/assert.h"
#include "storage/segments/dictionary.h"
#include "storage/segments/packed_bytes.h"
#include "storage/segments/row_shape.h"
#include "storage/segments/symbol_table.h"

namespace aerolith {

/// Of 1, 2, 4 or 8 bytes, little endian.
std::int64_t signed_integer(std::string_view bytes);

/// Compressed ones take about half the memory, and have to be decoded by each scan.
enum class Texts : std::uint8_t { kPlain, kCompressed };

/// The values of one column in the rows of a segment, block by block, as one string of bytes that only
/// this program reads. Immutable.
class SegmentColumn {
  public:
    enum class Form : char {
        kIntegers,  ///< values of up to eight bytes, whatever they mean
        kDecimals,  ///< small numerics of one scale, as integers
        kCodes,     ///< into a dictionary
        kBytes,
        kSymbols,  ///< bytes, compressed
    };

    /// `ends`: of the blocks, as numbers of rows.
    static std::string write(const RowShape::Column& column, std::span<const RowValue> values,
                             std::span<const std::uint32_t> ends, Texts texts);
    /// Of what write() has made.
    SegmentColumn(const RowShape::Column& column, std::string bytes);
    SegmentColumn(const SegmentColumn&) = delete;

    const std::string& bytes() const { return bytes_; }
    std::size_t memory() const;
    Form form() const { return form_; }
    /// REQUIRES: it has codes.
    const Dictionary& dictionary() const {
        DEBUG_ASSERT(form_ == Form::kCodes);
        return *dictionary_;
    }
    /// REQUIRES: it has decimals.
    DecimalForm decimal_form(std::size_t block) const;

    /// The zone map: whether a value may be from `low` to `high`. REQUIRES: of integers.
    bool may_have(std::size_t block, std::int64_t low, std::int64_t high) const {
        DEBUG_ASSERT(form_ == Form::kIntegers);
        return blocks_[block].integers.greatest() >= low && blocks_[block].integers.least() <= high;
    }
    /// Integers, decimals or codes, `width` bytes each.
    void unpack_integers(std::size_t block, BlockRows rows, std::size_t width, void* out) const {
        blocks_[block].integers.unpack(rows, width, out);
    }
    /// Marks those that are NULL; a dictionary has a code for them instead.
    void unpack_nulls(std::size_t block, BlockRows rows, Vector& out) const;
    /// Into a flat vector, NULLs too; its bytes may be this column's. REQUIRES: of integers, bytes or
    /// symbols.
    void unpack(std::size_t block, BlockRows rows, Vector& out) const;

    /// For the bytes of a value that it does not have as such.
    struct Room {
        std::array<char, 16> number;
        std::string text;
    };
    /// As it lies in its row.
    RowValue value(std::size_t block, std::uint32_t row, Room& room) const;

  private:
    struct Block {
        const char* nulls = nullptr;  // a bit for each row; null: there are none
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
