#include "common/stop_point.h"
#include "functions/families.h"
#include "functions/geometry/measures.h"
#include "functions/geometry/over_shapes.h"
#include "functions/spec.h"

namespace aerolith {
namespace {

constexpr double kPi = 3.14159265358979323846;

double circle_area(const Circle& circle) {
    return circle.radius * circle.radius * kPi;
}
double radius(const Circle& circle) {
    return circle.radius;
}
double diameter(const Circle& circle) {
    return 2 * circle.radius;
}
Point circle_center(const Circle& circle) {
    return circle.center;
}
Circle make_circle(Point center, double radius) {
    return {center, radius};
}
/// Returns the circle through the corners of `box`.
Circle circle_around_box(const Box& box) {
    const Point center = middle(box.high, box.low);
    return {center, distance(center, box.high)};
}
/// Returns the square inscribed in `circle`.
Box box_in_circle(const Circle& circle) {
    const double half = circle.radius / std::sqrt(2.0);
    return {{circle.center.x + half, circle.center.y + half},
            {circle.center.x - half, circle.center.y - half}};
}

bool contains_circle(const Circle& a, const Circle& b) {
    return is_at_most(distance(a.center, b.center), a.radius - b.radius);
}
bool has_circle_point(const Circle& circle, Point point) {
    return distance(circle.center, point) <= circle.radius;
}
bool do_circles_overlap(const Circle& a, const Circle& b) {
    return is_at_most(distance(a.center, b.center), a.radius + b.radius);
}
double distance_of_circles(const Circle& a, const Circle& b) {
    return std::max(distance(a.center, b.center) - (a.radius + b.radius), 0.0);
}
double circle_to_point(const Circle& circle, Point point) {
    return std::max(distance(circle.center, point) - circle.radius, 0.0);
}
bool same_circle(const Circle& a, const Circle& b) {
    return (are_close(a.radius, b.radius) || are_identical(a.radius, b.radius)) &&
           are_close(a.center, b.center);
}
// The other comparison operators compare areas.
bool equal_circles(const Circle& a, const Circle& b) {
    return are_close(circle_area(a), circle_area(b));
}
bool unequal_circles(const Circle& a, const Circle& b) {
    return std::fabs(circle_area(a) - circle_area(b)) > kGeometryTolerance;
}
bool smaller_circle(const Circle& a, const Circle& b) {
    return is_less(circle_area(a), circle_area(b));
}
bool circle_at_most(const Circle& a, const Circle& b) {
    return is_at_most(circle_area(a), circle_area(b));
}
Circle move_circle(const Circle& circle, Point by) {
    return {add_points(circle.center, by), circle.radius};
}
Circle move_circle_back(const Circle& circle, Point by) {
    return {subtract_points(circle.center, by), circle.radius};
}
Result<Circle> stretch_circle(const Circle& circle, Point by) {
    return Circle{TRY(multiply_points(circle.center, by)), circle.radius * distance(by, Point{})};
}
Result<Circle> shrink_circle(const Circle& circle, Point by) {
    return Circle{TRY(divide_points(circle.center, by)), circle.radius / distance(by, Point{})};
}

Result<Polygon> corners_on_circle(std::int32_t count, const Circle& circle) {
    constexpr std::int32_t kMax = (1 << 26) - 3;
    if (are_close(circle.radius, 0.0))
        return Error(SqlState::kFeatureNotSupported,
                     "cannot convert circle with radius zero to polygon");
    if (count < 2) return Error(SqlState::kInvalidParameterValue, "must request at least 2 points");
    if (count > kMax) return Error(SqlState::kProgramLimitExceeded, "too many points requested");
    Polygon polygon;
    WorkCounter work;
    for (std::int32_t i = 0; i < count; ++i) {
        work.add();
        const double angle = 2 * kPi / count * i;
        polygon.points.push_back({circle.center.x - circle.radius * std::cos(angle),
                                  circle.center.y + circle.radius * std::sin(angle)});
    }
    return polygon;
}
Result<Polygon> polygon_of_circle(const Circle& circle) {
    return corners_on_circle(12, circle);
}

constexpr FunctionSpec kCircleFunctions[] = {
    function(1475, "polygon(integer, circle) -> polygon", kOverShapes<corners_on_circle>,
             "Converts a circle to a regular polygon with the given number of vertices.",
             {"SELECT npoints(polygon(5, circle '<(0,0),1>'))", "5"}),
    internal(1544, "polygon(circle) -> polygon", kOverShapes<polygon_of_circle>),
    function(1468, "area(circle) -> double precision", kOverShapes<circle_area>,
             "Area of a circle.", {"SELECT area(circle '<(0,0),2>')", "12.566370614359172"}),
    function(1470, "radius(circle) -> double precision", kOverShapes<radius>, "Radius of a circle.",
             {"SELECT radius(circle '<(0,0),2>')", "2"}),
    function(1469, "diameter(circle) -> double precision", kOverShapes<diameter>,
             "Diameter of a circle.", {"SELECT diameter(circle '<(0,0),2>')", "4"}),
    function(1543, "center(circle) -> point", kOverShapes<circle_center>,
             "Center point of a circle.", {"SELECT center(circle '<(0,0),2>')", "(0,0)"}),
    function(1473, "circle(point, double precision) -> circle", kOverShapes<make_circle>,
             "Creates a circle from its center and radius.",
             {"SELECT circle(point(0, 0), 2.0)", "<(0,0),2>"}),
    internal(1472, "circle_center(circle) -> point", kOverShapes<circle_center>),
    internal(1416, "point(circle) -> point", kOverShapes<circle_center>),
    internal(1479, "circle(box) -> circle", kOverShapes<circle_around_box>),
    internal(1480, "box(circle) -> box", kOverShapes<box_in_circle>),
    internal(1453, "circle_contain(circle, circle) -> boolean", kOverShapes<contains_circle>),
    internal(1458, "circle_contained(circle, circle) -> boolean",
             kOverShapes<swapped<contains_circle>>),
    internal(1477, "circle_contain_pt(circle, point) -> boolean", kOverShapes<has_circle_point>),
    internal(1478, "pt_contained_circle(point, circle) -> boolean",
             kOverShapes<swapped<has_circle_point>>),
    internal(1459, "circle_overlap(circle, circle) -> boolean", kOverShapes<do_circles_overlap>),
    internal(1471, "circle_distance(circle, circle) -> double precision",
             kOverShapes<distance_of_circles>),
    internal(3290, "dist_cpoint(circle, point) -> double precision", kOverShapes<circle_to_point>),
    internal(1476, "dist_pc(point, circle) -> double precision",
             kOverShapes<swapped<circle_to_point>>),
    internal(1452, "circle_same(circle, circle) -> boolean", kOverShapes<same_circle>),
    internal(1462, "circle_eq(circle, circle) -> boolean", kOverShapes<equal_circles>),
    internal(1463, "circle_ne(circle, circle) -> boolean", kOverShapes<unequal_circles>),
    internal(1464, "circle_lt(circle, circle) -> boolean", kOverShapes<smaller_circle>),
    internal(1465, "circle_gt(circle, circle) -> boolean", kOverShapes<swapped<smaller_circle>>),
    internal(1466, "circle_le(circle, circle) -> boolean", kOverShapes<circle_at_most>),
    internal(1467, "circle_ge(circle, circle) -> boolean", kOverShapes<swapped<circle_at_most>>),
    internal(1146, "circle_add_pt(circle, point) -> circle", kOverShapes<move_circle>),
    internal(1147, "circle_sub_pt(circle, point) -> circle", kOverShapes<move_circle_back>),
    internal(1148, "circle_mul_pt(circle, point) -> circle", kOverShapes<stretch_circle>),
    internal(1149, "circle_div_pt(circle, point) -> circle", kOverShapes<shrink_circle>),
};

}  // namespace

std::span<const FunctionSpec> circle_functions() {
    return kCircleFunctions;
}

}  // namespace aerolith
