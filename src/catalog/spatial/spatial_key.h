#pragma once

#include <string>
#include <vector>

#include "catalog/spatial/extent.h"

/// Maps extents onto ordered keys. An extent is at level L if it is shorter than 2^L on every axis.
/// Within a level, keys are in the order of their low corners; on a plane that is the Z-order (Morton
/// 1966). So the extents of a level that meet a window start at most 2^L before it.
namespace aerolith {

/// Stored as `level u8 | position u128`, big-endian.
struct SpatialKey {
    static constexpr std::size_t kBytes = 17;
    static constexpr std::uint8_t kEmptyLevel = 255;

    std::uint8_t level = 0;
    Coordinate position = 0;

    static SpatialKey of(const Extent& extent);
    /// REQUIRES: `bytes` starts with a key.
    static SpatialKey read(std::string_view bytes);
    void append_to(std::string& out) const;
};

struct PositionRange {
    Coordinate first, last;  ///< both included
};

/// Returns ascending, disjoint ranges that include the positions of all extents of the level that
/// the query admits. There are at most 16.
std::vector<PositionRange> covering_ranges(const SpatialQuery& query, std::uint8_t level);

/// Returns the smallest aligned block of positions on a plane that includes both.
PositionRange common_block(Coordinate one, Coordinate other);

/// Returns a lower bound for the distance from (x, y) to any shape of the level whose position is
/// in the aligned block.
double min_distance(double x, double y, std::uint8_t level, const PositionRange& block);

}  // namespace aerolith
