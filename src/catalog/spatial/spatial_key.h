#pragma once

#include <string>
#include <vector>

#include "catalog/spatial/extent.h"

// Maps extents to ordered keys. An extent is at level L if it is shorter than 2^L on every axis. Within a level, keys
// are ordered by the low corner; in two dimensions this is the Z-order (Morton 1966). An extent of level L that
// intersects a window therefore starts at most 2^L before the window.
namespace aerolith {

/// The index key of a bounding interval or box. `level` is its size class (it is shorter than 2^level on every axis),
/// and `position` is its low corner, in Z-order for two axes. Stored as `level u8 | position u128`, big-endian.
struct SpatialKey {
    static constexpr std::size_t kBytes = 17;
    static constexpr std::uint8_t kEmptyLevel = 255;

    std::uint8_t level = 0;
    Coordinate position = 0;

    static SpatialKey of(const Extent& extent);
    /// Decodes the key at the start of `bytes`. REQUIRES: `bytes` has at least kBytes bytes.
    static SpatialKey read(std::string_view bytes);
    void append_to(std::string& out) const;
};

struct PositionRange {
    Coordinate first, last;  ///< inclusive
};

/// Returns at most 16 ascending, disjoint ranges of SpatialKey::position that cover all keys of the size class `level`
/// that can match `query`.
std::vector<PositionRange> covering_ranges(const SpatialQuery& query, std::uint8_t level);

/// Like covering_ranges(), but covers only the keys in `bounds`, which allows a finer grid.
/// REQUIRES: `query` has a window with two axes, and `level` is not kEmptyLevel.
std::vector<PositionRange> covering_ranges_within(const SpatialQuery& query, std::uint8_t level,
                                                  const PositionRange& bounds);

/// Returns false if no extent with this key matches `query`. With two axes, covering_ranges() includes such keys.
bool may_match(const SpatialQuery& query, const SpatialKey& key);

/// Returns the length of an aligned block of Z-order positions on its shorter axis, in geometric units.
double side_length(const PositionRange& block);

/// Returns the smallest aligned block of Z-order positions that contains both positions.
PositionRange common_block(Coordinate one, Coordinate other);

/// Returns a lower bound for the distance from a shape within `origin` to any shape whose SpatialKey has this `level`
/// and a position in `block`, which is an aligned Z-order block (see common_block()). It is infinite for kEmptyLevel.
double min_distance(const Extent& origin, std::uint8_t level, const PositionRange& block);

}  // namespace aerolith
