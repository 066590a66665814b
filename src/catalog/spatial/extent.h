#pragma once

#include <array>
#include <optional>
#include <string_view>

#include "types/datum.h"
#include "types/type.h"

/// Bounding intervals and boxes of ranges, networks and shapes, for GiST indexes. See docs/guides/indexes.md.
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

/// Returns nullopt if values of the type cannot be keys of a spatial index.
std::optional<SpatialFamily> spatial_family(Oid type);

/// Returns the extent of a non-NULL value. `type` must have a SpatialFamily or be the element type of a range.
Extent extent_of(Oid type, Datum value);

/// Returns a lower bound for the two-dimensional x or y values that map to `coordinate`.
double plane_position(Coordinate coordinate);

/// The relationship that an operator implies between the extent of an indexed value and the extent of the other
/// operand.
enum class SpatialTest : std::uint8_t {
    kOverlaps,
    kContains,
    kWithin,  ///< or equal; an empty value can also pass
    kLeft,    ///< the value starts at or before the end of the operand on the first axis
    kRight,
    kBelow,  ///< like kLeft, on the second axis
    kAbove,
};

/// Returns the test for a built-in operator between an indexed value on `side` (0 is left) and an operand, or nullopt
/// if a spatial index does not support the operator.
std::optional<SpatialTest> spatial_test(std::string_view name, std::size_t side, Oid indexed,
                                        Oid operand);

/// Describes the values that can pass a test: those whose extent intersects `window`, and empty values if
/// `includes_empty` is set.
struct SpatialQuery {
    std::optional<Extent> window;
    bool includes_empty = false;
};
SpatialQuery spatial_query(SpatialTest test, const Extent& operand);

}  // namespace aerolith
