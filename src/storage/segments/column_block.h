#pragma once

#include "storage/row_codec.h"
#include "storage/segments/packed_bytes.h"
#include "types/vector.h"

namespace aerolith {

/// Of 1, 2, 4 or 8 bytes, little endian.
std::int64_t signed_integer(std::string_view bytes);

/// The values of one column in the rows of one block. Those of up to eight bytes are packed as
/// signed integers, whatever they mean. Immutable.
class ColumnBlock {
  public:
    /// `room`: see PackedBytes; for all values, unless they are integers.
    ColumnBlock(PhysicalKind kind, std::span<const RowValue> values, char*& room);
    static bool has_integers(PhysicalKind kind);
    /// Of a column that has a dictionary.
    explicit ColumnBlock(std::span<const std::int64_t> codes) : integers_(codes) {}

    /// Into a flat vector; its bytes are this block's.
    void unpack(BlockRows rows, Vector& out) const;
    void unpack_codes(BlockRows rows, Selection& out) const;
    /// The zone map: whether a value may be from `low` to `high`. REQUIRES: of integers.
    bool may_have(std::int64_t low, std::int64_t high) const {
        return integers_.greatest() >= low && integers_.least() <= high;
    }
    std::size_t bytes() const {
        return sizeof *this + integers_.bytes() + texts_.bytes() + nulls_.size() / 8;
    }

  private:
    PackedIntegers integers_;
    PackedBytes texts_;
    std::vector<bool> nulls_;  // empty: there are none
};

}  // namespace aerolith
