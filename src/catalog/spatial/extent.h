#pragma once

#include <array>
#include <optional>
#include <string_view>

#include "types/datum.h"
#include "types/type.h"

/// Bounding intervals and boxes of ranges, networks and shapes, for GiST indexes. See docs/guides/indexes.md.
namespace aerolith {

using Coordinate = unsigned __int128;

/// A closed interval on each axis. The mapping of values to coordinates keeps their order but can
/// merge neighbours. It is part of the storage format. On two axes, coordinates have 64 bits.
struct Extent {
    int axes = 1;
    bool is_empty = false;  ///< of an empty range; the coordinates are then 0
    std::array<Coordinate, 2> low{}, high{};

    static Extent everything(int axes);
};

enum class SpatialFamily : std::uint8_t { kRange, kNetwork, kShape };

/// Returns nullopt if values of the type cannot be keys of a spatial index.
std::optional<SpatialFamily> spatial_family(Oid type);

/// Returns the extent of a value that is not NULL. `type` has a family or is the element of a range.
Extent extent_of(Oid type, Datum value);

/// Returns a number that is at most any number which has this coordinate on a plane.
double plane_position(Coordinate coordinate);

/// What an operator implies about the extent of an indexed value and that of the other operand.
enum class SpatialTest : std::uint8_t {
    kOverlaps,
    kContains,
    kWithin,  ///< or equal: an empty value can pass too
    kLeft,    ///< the value starts at or before the end of the operand on the first axis
    kRight,
    kBelow,  ///< the same on the second axis
    kAbove,
};

/// Returns the test of a built-in operator between an indexed value on `side` (0 is left) and an
/// operand, or nullopt if a spatial index cannot serve it.
std::optional<SpatialTest> spatial_test(std::string_view name, std::size_t side, Oid indexed,
                                        Oid operand);

/// The values that can pass a test: those whose extent meets `window`, and perhaps the empty ones.
struct SpatialQuery {
    std::optional<Extent> window;
    bool includes_empty = false;
};
SpatialQuery spatial_query(SpatialTest test, const Extent& operand);

}  // namespace aerolith
