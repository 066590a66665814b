#include "catalog/spatial/spatial_key.h"

#include <cmath>

#include "common/bytes.h"

namespace aerolith {
namespace {

/// A search needs several seeks for each level that has entries, so only every second level is used.
constexpr int kLevelStep = 2;
constexpr Coordinate kMaxCells = 16;

int width_of(Coordinate number) {
    const auto high = static_cast<std::uint64_t>(number >> 64);
    return static_cast<int>(high ? 64 + std::bit_width(high)
                                 : std::bit_width(static_cast<std::uint64_t>(number)));
}

Coordinate low_bits(int count) {
    return count >= 128 ? ~Coordinate{0} : (Coordinate{1} << count) - 1;
}

/// Moves bit i of a 32-bit number to bit 2i.
std::uint64_t spread_bits(std::uint64_t bits) {
    bits &= UINT32_MAX;
    bits = (bits | bits << 16) & 0x0000ffff0000ffff;
    bits = (bits | bits << 8) & 0x00ff00ff00ff00ff;
    bits = (bits | bits << 4) & 0x0f0f0f0f0f0f0f0f;
    bits = (bits | bits << 2) & 0x3333333333333333;
    return (bits | bits << 1) & 0x5555555555555555;
}

Coordinate z_order(Coordinate x, Coordinate y) {
    const auto half = [&](int shift) {
        return spread_bits(static_cast<std::uint64_t>(x >> shift)) << 1 |
               spread_bits(static_cast<std::uint64_t>(y >> shift));
    };
    return Coordinate{half(32)} << 64 | half(0);
}

/// The inverse of spread_bits(). It ignores the odd bits.
std::uint64_t gather_bits(std::uint64_t bits) {
    bits &= 0x5555555555555555;
    bits = (bits | bits >> 1) & 0x3333333333333333;
    bits = (bits | bits >> 2) & 0x0f0f0f0f0f0f0f0f;
    bits = (bits | bits >> 4) & 0x00ff00ff00ff00ff;
    bits = (bits | bits >> 8) & 0x0000ffff0000ffff;
    return (bits | bits >> 16) & UINT32_MAX;
}

/// The inverse of z_order() for one axis.
Coordinate axis_of(Coordinate position, std::size_t axis) {
    position >>= 1 - axis;
    return gather_bits(static_cast<std::uint64_t>(position >> 64)) << 32 |
           gather_bits(static_cast<std::uint64_t>(position));
}

/// Covers a rectangle with cells of the finest grid in which it intersects at most kMaxCells cells.
std::vector<PositionRange> covering_cells(const Extent& corners) {
    const auto count = [&](std::size_t axis, int shift) {
        return std::min((corners.high[axis] >> shift) - (corners.low[axis] >> shift), kMaxCells) +
               1;
    };
    int shift = 0;
    while (count(0, shift) * count(1, shift) > kMaxCells) ++shift;
    std::vector<PositionRange> cells;
    for (Coordinate x = corners.low[0] >> shift; x <= corners.high[0] >> shift; ++x)
        for (Coordinate y = corners.low[1] >> shift; y <= corners.high[1] >> shift; ++y) {
            const Coordinate first = z_order(x << shift, y << shift);
            cells.push_back({first, first | low_bits(2 * shift)});
        }
    std::ranges::sort(cells, {}, &PositionRange::first);
    std::vector<PositionRange> merged;
    for (const PositionRange& cell : cells) {
        if (!merged.empty() && merged.back().last + 1 == cell.first)
            merged.back().last = cell.last;
        else
            merged.push_back(cell);
    }
    return merged;
}

/// Returns the area in which an extent of `level` that intersects `window` has its low corner.
Extent low_corners(Extent window, std::uint8_t level) {
    for (Coordinate& low : window.low) low -= std::min(low, low_bits(level));
    return window;
}

}  // namespace

SpatialKey SpatialKey::of(const Extent& extent) {
    if (extent.is_empty) return {kEmptyLevel};
    const int width =
        width_of(std::max(extent.high[0] - extent.low[0], extent.high[1] - extent.low[1]));
    return {static_cast<std::uint8_t>((width + kLevelStep - 1) / kLevelStep * kLevelStep),
            extent.axes == 1 ? extent.low[0] : z_order(extent.low[0], extent.low[1])};
}

SpatialKey SpatialKey::read(std::string_view bytes) {
    ASSERT(bytes.size() >= kBytes);
    return {
        static_cast<std::uint8_t>(bytes[0]),
        Coordinate{load_big<std::uint64_t>(&bytes[1])} << 64 | load_big<std::uint64_t>(&bytes[9])};
}

void SpatialKey::append_to(std::string& out) const {
    out += static_cast<char>(level);
    append_big(out, static_cast<std::uint64_t>(position >> 64));
    append_big(out, static_cast<std::uint64_t>(position));
}

std::vector<PositionRange> covering_ranges(const SpatialQuery& query, std::uint8_t level) {
    if (level == SpatialKey::kEmptyLevel ? !query.includes_empty : !query.window) return {};
    if (level == SpatialKey::kEmptyLevel) return {{0, 0}};
    const Extent corners = low_corners(*query.window, level);
    if (corners.axes == 2) return covering_cells(corners);
    return {{corners.low[0], corners.high[0]}};
}

std::vector<PositionRange> covering_ranges_within(const SpatialQuery& query, std::uint8_t level,
                                                  const PositionRange& bounds) {
    const PositionRange block = common_block(bounds.first, bounds.last);
    Extent corners = low_corners(*query.window, level);
    for (std::size_t axis = 0; axis < 2; ++axis) {
        corners.low[axis] = std::max(corners.low[axis], axis_of(block.first, axis));
        corners.high[axis] = std::min(corners.high[axis], axis_of(block.last, axis));
        if (corners.low[axis] > corners.high[axis]) return {};
    }
    return covering_cells(corners);
}

bool may_match(const SpatialQuery& query, const SpatialKey& key) {
    if (key.level == SpatialKey::kEmptyLevel) return query.includes_empty;
    if (!query.window || query.window->axes == 1) return query.window.has_value();
    const auto is_within = [&](std::size_t axis) {
        const Coordinate low = axis_of(key.position, axis);
        return low <= query.window->high[axis] &&
               query.window->low[axis] <= low + low_bits(key.level);
    };
    return is_within(0) && is_within(1);
}

PositionRange common_block(Coordinate one, Coordinate other) {
    const Coordinate mask = low_bits(width_of(one ^ other));
    return {one & ~mask, one | mask};
}

double side_length(const PositionRange& block) {
    return plane_position(signed_coordinate(1)) *
           std::ldexp(1, width_of(block.last - block.first) / 2);
}

double min_distance(const Extent& origin, std::uint8_t level, const PositionRange& block) {
    if (level == SpatialKey::kEmptyLevel) return HUGE_VAL;
    if (origin.is_empty) return 0;
    const auto after = [](Coordinate last) {
        return last + 1 >= UINT64_MAX ? HUGE_VAL : plane_position(last + 1);
    };
    std::array<double, 2> gaps{};
    for (std::size_t axis = 0; axis < 2; ++axis) {
        const double from = plane_position(origin.low[axis]), to = after(origin.high[axis]);
        const double low = plane_position(axis_of(block.first, axis)),
                     high = after(axis_of(block.last, axis) + low_bits(level));
        // The margin covers the rounding here, and the tolerance of the distance operators.
        const double gap = std::max(low - to, from - high) * (1 - 1e-12) - 1e-5 -
                           std::fabs(low > to ? to : from) * 1e-15;
        gaps[axis] = gap > 0 ? gap : 0;
    }
    // The gaps are below 2^41, or infinite.
    return std::sqrt(gaps[0] * gaps[0] + gaps[1] * gaps[1]);
}

}  // namespace aerolith
