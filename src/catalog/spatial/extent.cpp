#include "catalog/spatial/extent.h"

#include <cmath>

#include "types/geometry/shapes.h"

namespace aerolith {
namespace {

/// Two-dimensional coordinates have a resolution of 2^-23, below the geometric operators' tolerance, and a range of
/// +-2^40.
constexpr double kPlaneStepsPerUnit = 1 << 23;
constexpr Coordinate kToleranceSteps = 32;

Coordinate plane_coordinate(double position) {
    const double steps = std::floor(position * kPlaneStepsPerUnit);
    if (steps >= 0x1p63) return UINT64_MAX;
    return steps < -0x1p63 ? 0 : signed_coordinate(static_cast<std::int64_t>(steps));
}

Extent widened_by_steps(Extent extent, Coordinate steps) {
    for (std::size_t axis = 0; axis < 2; ++axis) {
        extent.low[axis] -= std::min(extent.low[axis], steps);
        extent.high[axis] = std::min<Coordinate>(extent.high[axis] + steps, UINT64_MAX);
    }
    return extent;
}

}  // namespace

Extent Extent::everything(int axes) {
    return axes == 1 ? Extent{.high = {~Coordinate{0}}}
                     : Extent{.axes = 2, .high = {UINT64_MAX, UINT64_MAX}};
}

Extent points_extent(std::span<const Point> points) {
    Extent extent{.axes = 2, .low = {UINT64_MAX, UINT64_MAX}};
    for (const Point& point : points) {
        if (std::isnan(point.x) || std::isnan(point.y)) return Extent::everything(2);
        for (std::size_t axis = 0; axis < 2; ++axis) {
            const Coordinate at = plane_coordinate(axis == 0 ? point.x : point.y);
            extent.low[axis] = std::min(extent.low[axis], at);
            extent.high[axis] = std::max(extent.high[axis], at);
        }
    }
    return points.empty() ? Extent::everything(2) : extent;
}

Extent widened(Extent extent, double distance) {
    if (distance <= 0 || extent.is_empty) return extent;
    // The factor covers the rounding of the distance that a function computes.
    const double steps = std::ceil(distance * kPlaneStepsPerUnit * (1 + 1e-15));
    if (!(steps < 0x1p64)) return Extent::everything(2);
    return widened_by_steps(extent, static_cast<std::uint64_t>(steps));
}

double plane_position(Coordinate coordinate) {
    if (coordinate == 0) return -HUGE_VAL;
    const auto steps = static_cast<std::int64_t>(coordinate - signed_coordinate(0));
    return std::nextafter(static_cast<double>(steps), -HUGE_VAL) / kPlaneStepsPerUnit;
}

SpatialQuery spatial_query(SpatialTest test, const Extent& operand) {
    using enum SpatialTest;
    const Extent all = Extent::everything(operand.axes);
    if (operand.is_empty)
        return {test == kContains ? std::optional(all) : std::nullopt,
                test == kContains || test == kWithin};
    Extent window = operand;
    if (test == kContains && operand.axes == 1) window.high = window.low;
    if (test >= kLeft) {
        const std::size_t axis = test == kBelow || test == kAbove;
        const bool is_strict = test >= kStrictlyLeft;
        window = all;
        if (test == kLeft || test == kBelow || test == kStrictlyLeft)
            window.high[axis] = (is_strict ? operand.low : operand.high)[axis];
        else
            window.low[axis] = (is_strict ? operand.high : operand.low)[axis];
    }
    if (operand.axes == 2) window = widened_by_steps(window, kToleranceSteps);
    return {window, test == kWithin};
}

}  // namespace aerolith
