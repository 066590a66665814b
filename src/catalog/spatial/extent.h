#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>

// Bounding intervals and boxes of ranges, networks and shapes, for GiST indexes. See docs/guides/indexes.md.
namespace aerolith {

struct Point;

using Coordinate = unsigned __int128;

/// A bounding interval or box: a closed interval on each axis. The mapping from values to coordinates preserves order
/// but may map adjacent values to one coordinate. It is part of the storage format. With two axes, coordinates have 64
/// bits.
struct Extent {
    int axes = 1;
    bool is_empty = false;  ///< an empty range; the coordinates are then 0
    std::array<Coordinate, 2> low{}, high{};

    static Extent everything(int axes);
};

/// Returns the coordinate of an integer, which has 64 bits.
inline Coordinate signed_coordinate(std::int64_t number) {
    return static_cast<std::uint64_t>(number) ^ std::uint64_t{1} << 63;
}

/// Returns the bounding box of points in the plane. It is everything if there are none, or if one has a NaN.
Extent points_extent(std::span<const Point> points);

/// Returns a two-dimensional extent that also covers all points within `distance` of `extent`.
Extent widened(Extent extent, double distance);

/// Converts a coordinate of a two-dimensional Extent back to geometric units. Returns a lower bound for the x or y
/// values that map to `coordinate`.
double plane_position(Coordinate coordinate);

/// The relationship that an operator implies between the extent of an indexed value and the extent of the other
/// operand.
enum class SpatialTest : std::uint8_t {
    kOverlaps,
    kContains,
    kWithin,  ///< the value lies within the operand or equals it; an empty value can also pass
    kLeft,    ///< the value starts at or before the end of the operand on the first axis
    kRight,
    kBelow,  ///< the value starts at or before the end of the operand on the second axis
    kAbove,
    kStrictlyLeft,  ///< the value starts at or before the start of the operand on the first axis
    kStrictlyRight,
};

/// A search of a spatial index. It selects the values whose extent intersects `window`, and also empty values if
/// `includes_empty` is set.
struct SpatialQuery {
    std::optional<Extent> window;
    bool includes_empty = false;
};
SpatialQuery spatial_query(SpatialTest test, const Extent& operand);

}  // namespace aerolith
