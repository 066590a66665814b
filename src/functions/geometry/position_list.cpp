// The operators for the relative position and the distance of shapes.
#include <algorithm>

#include "common/stop_point.h"
#include "functions/families.h"
#include "functions/geometry/measures.h"
#include "functions/geometry/over_shapes.h"
#include "functions/spec.h"

namespace aerolith {
namespace {

/// The extent of a shape on one axis.
struct AxisExtent {
    double low, high;
};
constexpr auto kX = &Point::x, kY = &Point::y;

AxisExtent axis_extent_of(const Box& box, double Point::*axis) {
    return {box.low.*axis, box.high.*axis};
}
AxisExtent axis_extent_of(const Circle& circle, double Point::*axis) {
    return {circle.center.*axis - circle.radius, circle.center.*axis + circle.radius};
}
AxisExtent axis_extent_of(const Polygon& polygon, double Point::*axis) {
    return axis_extent_of(box_around(polygon.points), axis);
}

enum class Position : std::uint8_t { kBefore, kNotPastEnd, kNotBeforeStart, kAfter };
using enum Position;

template <class Shape, double Point::*axis, Position position>
bool has_position(const Shape& shape, const Shape& other) {
    // PostgreSQL compares polygons without a tolerance.
    const auto precedes = [](double a, double b, bool or_equal) {
        if (std::is_same_v<Shape, Polygon>) return or_equal ? a <= b : a < b;
        return or_equal ? is_at_most(a, b) : is_less(a, b);
    };
    const AxisExtent a = axis_extent_of(shape, axis), b = axis_extent_of(other, axis);
    if (position == kBefore) return precedes(a.high, b.low, false);
    if (position == kAfter) return precedes(b.high, a.low, false);
    return position == kNotPastEnd ? precedes(a.high, b.high, true) : precedes(b.low, a.low, true);
}
template <class Shape, double Point::*axis, Position position>
constexpr ScalarKernel kHasPosition = kOverShapes<has_position<Shape, axis, position>>;

bool is_box_below_or_touching(const Box& a, const Box& b) {
    return is_at_most(a.high.y, b.low.y);
}
Point closest_in_box(Point point, const Box& box) {
    return {std::min(std::max(point.x, box.low.x), box.high.x),
            std::min(std::max(point.y, box.low.y), box.high.y)};
}
double point_to_box(Point point, const Box& box) {
    return distance(point, closest_in_box(point, box));
}
std::vector<LineSegment> edges_of(const Polygon& polygon) {
    std::vector<LineSegment> edges;
    for (Point before = polygon.points.back(); const Point point : polygon.points)
        edges.push_back({std::exchange(before, point), point});
    return edges;
}

double point_to_polygon(Point point, const Polygon& polygon) {
    if (is_within(point, polygon.points)) return 0;
    double least = HUGE_VAL;
    for (const LineSegment& edge : edges_of(polygon))
        least = std::min(least, distance(edge, point));
    return least;
}
double circle_to_polygon(const Circle& circle, const Polygon& polygon) {
    return std::max(point_to_polygon(circle.center, polygon) - circle.radius, 0.0);
}
bool do_polygons_overlap(const Polygon& a, const Polygon& b) {
    const std::vector<LineSegment> others = edges_of(b);
    for (const LineSegment& edge : edges_of(a)) {
        stop_point();
        for (const LineSegment& other : others)
            if (crossing(edge, other)) return true;
    }
    return is_within(a.points[0], b.points) || is_within(b.points[0], a.points);
}

double distance_of_polygons(const Polygon& a, const Polygon& b) {
    if (do_polygons_overlap(a, b)) return 0;
    double least = HUGE_VAL;
    for (const auto& [one, other] : {std::pair(&a, &b), {&b, &a}})
        for (const Point point : one->points) {
            stop_point();
            least = std::min(least, point_to_polygon(point, *other));
        }
    return least;
}

/// The boundary of `outer` splits each edge of `inner` into pieces that are entirely inside or entirely outside, so
/// testing their midpoints suffices.
bool contains_polygon(const Polygon& outer, const Polygon& inner) {
    const std::vector<LineSegment> border = edges_of(outer);
    for (const LineSegment& edge : edges_of(inner)) {
        std::vector<Point> cuts{edge.from, edge.to};
        for (const LineSegment& other : border)
            if (const std::optional<Point> cut = crossing(edge, other)) cuts.push_back(*cut);
        if (!is_within(edge.from, outer.points)) return false;
        std::ranges::stable_sort(cuts, {}, [&](Point cut) { return distance(edge.from, cut); });
        for (std::size_t i = 1; i < cuts.size(); ++i) {
            stop_point();
            if (!is_within(middle(cuts[i - 1], cuts[i]), outer.points)) return false;
        }
    }
    return true;
}
constexpr FunctionSpec kPositionFunctions[] = {
    internal(188, "box_left(box, box) -> boolean", kHasPosition<Box, kX, kBefore>),
    internal(189, "box_overleft(box, box) -> boolean", kHasPosition<Box, kX, kNotPastEnd>),
    internal(190, "box_overright(box, box) -> boolean", kHasPosition<Box, kX, kNotBeforeStart>),
    internal(191, "box_right(box, box) -> boolean", kHasPosition<Box, kX, kAfter>),
    internal(2562, "box_below(box, box) -> boolean", kHasPosition<Box, kY, kBefore>),
    internal(2563, "box_overbelow(box, box) -> boolean", kHasPosition<Box, kY, kNotPastEnd>),
    internal(2564, "box_overabove(box, box) -> boolean", kHasPosition<Box, kY, kNotBeforeStart>),
    internal(2565, "box_above(box, box) -> boolean", kHasPosition<Box, kY, kAfter>),
    internal(1454, "circle_left(circle, circle) -> boolean", kHasPosition<Circle, kX, kBefore>),
    internal(1455, "circle_overleft(circle, circle) -> boolean",
             kHasPosition<Circle, kX, kNotPastEnd>),
    internal(1456, "circle_overright(circle, circle) -> boolean",
             kHasPosition<Circle, kX, kNotBeforeStart>),
    internal(1457, "circle_right(circle, circle) -> boolean", kHasPosition<Circle, kX, kAfter>),
    internal(1460, "circle_below(circle, circle) -> boolean", kHasPosition<Circle, kY, kBefore>),
    internal(2587, "circle_overbelow(circle, circle) -> boolean",
             kHasPosition<Circle, kY, kNotPastEnd>),
    internal(2588, "circle_overabove(circle, circle) -> boolean",
             kHasPosition<Circle, kY, kNotBeforeStart>),
    internal(1461, "circle_above(circle, circle) -> boolean", kHasPosition<Circle, kY, kAfter>),
    internal(341, "poly_left(polygon, polygon) -> boolean", kHasPosition<Polygon, kX, kBefore>),
    internal(342, "poly_overleft(polygon, polygon) -> boolean",
             kHasPosition<Polygon, kX, kNotPastEnd>),
    internal(343, "poly_overright(polygon, polygon) -> boolean",
             kHasPosition<Polygon, kX, kNotBeforeStart>),
    internal(344, "poly_right(polygon, polygon) -> boolean", kHasPosition<Polygon, kX, kAfter>),
    internal(2566, "poly_below(polygon, polygon) -> boolean", kHasPosition<Polygon, kY, kBefore>),
    internal(2567, "poly_overbelow(polygon, polygon) -> boolean",
             kHasPosition<Polygon, kY, kNotPastEnd>),
    internal(2568, "poly_overabove(polygon, polygon) -> boolean",
             kHasPosition<Polygon, kY, kNotBeforeStart>),
    internal(2569, "poly_above(polygon, polygon) -> boolean", kHasPosition<Polygon, kY, kAfter>),
    internal(115, "box_above_eq(box, box) -> boolean",
             kOverShapes<swapped<is_box_below_or_touching>>),
    internal(116, "box_below_eq(box, box) -> boolean", kOverShapes<is_box_below_or_touching>),
    internal(367, "close_pb(point, box) -> point", kOverShapes<closest_in_box>),
    internal(364, "dist_pb(point, box) -> double precision", kOverShapes<point_to_box>),
    internal(357, "dist_bp(box, point) -> double precision", kOverShapes<swapped<point_to_box>>),
    internal(3275, "dist_ppoly(point, polygon) -> double precision", kOverShapes<point_to_polygon>),
    internal(3292, "dist_polyp(polygon, point) -> double precision",
             kOverShapes<swapped<point_to_polygon>>),
    internal(728, "dist_cpoly(circle, polygon) -> double precision",
             kOverShapes<circle_to_polygon>),
    internal(785, "dist_polyc(polygon, circle) -> double precision",
             kOverShapes<swapped<circle_to_polygon>>),
    internal(729, "poly_distance(polygon, polygon) -> double precision",
             kOverShapes<distance_of_polygons>),
    internal(346, "poly_overlap(polygon, polygon) -> boolean", kOverShapes<do_polygons_overlap>),
    internal(340, "poly_contain(polygon, polygon) -> boolean", kOverShapes<contains_polygon>),
    internal(345, "poly_contained(polygon, polygon) -> boolean",
             kOverShapes<swapped<contains_polygon>>),
};

}  // namespace

std::span<const FunctionSpec> position_functions() {
    return kPositionFunctions;
}

}  // namespace aerolith
