#pragma once

#include <array>
#include <optional>
#include <string_view>

#include "types/datum.h"
#include "types/type.h"

// Bounding intervals and boxes of ranges, networks and shapes, for GiST indexes. See docs/guides/indexes.md.
namespace aerolith {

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

enum class SpatialFamily : std::uint8_t { kRange, kNetwork, kShape };

/// Returns the family (range, network or shape) of `type`, or nullopt if its values cannot be keys of a spatial index.
std::optional<SpatialFamily> spatial_family(Oid type);

/// Returns the bounding interval or box of a non-NULL value. `type` must have a SpatialFamily or be the element type of
/// a range.
Extent extent_of(Oid type, Datum value);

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
};

/// Returns the SpatialTest that the built-in operator `name` implies, or nullopt if a spatial index does not support
/// the operator. The indexed value has the type `indexed` and is on `side` (0 is left); the other operand has the type
/// `operand`.
std::optional<SpatialTest> spatial_test(std::string_view name, std::size_t side, Oid indexed,
                                        Oid operand);

/// A search of a spatial index. It selects the values whose extent intersects `window`, and also empty values if
/// `includes_empty` is set.
struct SpatialQuery {
    std::optional<Extent> window;
    bool includes_empty = false;
};
SpatialQuery spatial_query(SpatialTest test, const Extent& operand);

}  // namespace aerolith
