#include "functions/families.h"
#include "functions/geometry/measures.h"
#include "functions/geometry/over_shapes.h"
#include "functions/spec.h"

namespace aerolith {
namespace {

Point make_point(double x, double y) {
    return {x, y};
}
double distance_of_points(Point a, Point b) {
    return distance(a, b);
}
bool is_left(Point a, Point b) {
    return is_less(a.x, b.x);
}
bool is_below(Point a, Point b) {
    return is_less(a.y, b.y);
}
bool same_point(Point a, Point b) {
    return are_close(a, b);
}
bool another_point(Point a, Point b) {
    return !are_close(a, b);
}
bool are_upright(Point a, Point b) {
    return are_close(a.x, b.x);
}
bool are_level(Point a, Point b) {
    return are_close(a.y, b.y);
}
double slope(Point a, Point b) {
    if (are_close(a.x, b.x)) return std::numeric_limits<double>::infinity();
    return are_close(a.y, b.y) ? 0 : (a.y - b.y) / (a.x - b.x);
}

LineSegment make_segment(Point from, Point to) {
    return {from, to};
}
double length_of_segment(const LineSegment& segment) {
    return distance(segment.from, segment.to);
}
Point middle_of_segment(const LineSegment& segment) {
    return middle(segment.from, segment.to);
}
bool same_segment(const LineSegment& a, const LineSegment& b) {
    return are_close(a.from, b.from) && are_close(a.to, b.to);
}
bool another_segment(const LineSegment& a, const LineSegment& b) {
    return !same_segment(a, b);
}
bool is_upright_segment(const LineSegment& segment) {
    return are_upright(segment.from, segment.to);
}
bool is_level_segment(const LineSegment& segment) {
    return are_level(segment.from, segment.to);
}
std::optional<Point> crossing_of_segments(const LineSegment& a, const LineSegment& b) {
    return crossing(a, b);
}
bool do_segments_cross(const LineSegment& a, const LineSegment& b) {
    return crossing(a, b).has_value();
}
double distance_from_segment(const LineSegment& segment, Point point) {
    return distance(segment, point);
}

Result<Line> make_line(Point a, Point b) {
    if (are_close(a, b))
        return Error(SqlState::kInvalidParameterValue,
                     "invalid line specification: must be two distinct points");
    return Line::through(a, b);
}
bool same_line(const Line& a, const Line& b) {
    if (std::isnan(a.a) || std::isnan(a.b) || std::isnan(a.c))
        return are_identical(a.a, b.a) && are_identical(a.b, b.b) && are_identical(a.c, b.c);
    const double ratio = !are_close(b.a, 0.0)   ? a.a / b.a
                         : !are_close(b.b, 0.0) ? a.b / b.b
                         : !are_close(b.c, 0.0) ? a.c / b.c
                                                : 1;
    return are_close(a.a, ratio * b.a) && are_close(a.b, ratio * b.b) &&
           are_close(a.c, ratio * b.c);
}

constexpr FunctionSpec kPointFunctions[] = {
    function(1440, "point(double precision, double precision) -> point", kOverShapes<make_point>,
             "Creates a point from its coordinates.",
             {"SELECT point(23.4, -44.5)", "(23.4,-44.5)"}),
    function(992, "slope(point, point) -> double precision", kOverShapes<slope>,
             "Slope of the line through two points.",
             {"SELECT slope(point(0, 0), point(2, 1))", "0.5"}),
    internal(1441, "point_add(point, point) -> point", kOverShapes<add_points>),
    internal(1442, "point_sub(point, point) -> point", kOverShapes<subtract_points>),
    internal(1443, "point_mul(point, point) -> point", kOverShapes<multiply_points>),
    internal(1444, "point_div(point, point) -> point", kOverShapes<divide_points>),
    internal(991, "point_distance(point, point) -> double precision",
             kOverShapes<distance_of_points>),
    internal(131, "point_above(point, point) -> boolean", kOverShapes<swapped<is_below>>),
    internal(132, "point_left(point, point) -> boolean", kOverShapes<is_left>),
    internal(133, "point_right(point, point) -> boolean", kOverShapes<swapped<is_left>>),
    internal(134, "point_below(point, point) -> boolean", kOverShapes<is_below>),
    internal(135, "point_eq(point, point) -> boolean", kOverShapes<same_point>),
    internal(988, "point_ne(point, point) -> boolean", kOverShapes<another_point>),
    internal(989, "point_vert(point, point) -> boolean", kOverShapes<are_upright>),
    internal(990, "point_horiz(point, point) -> boolean", kOverShapes<are_level>),
    internal(1406, "isvertical(point, point) -> boolean", kOverShapes<are_upright>),
    internal(1407, "ishorizontal(point, point) -> boolean", kOverShapes<are_level>),
    function(993, "lseg(point, point) -> lseg", kOverShapes<make_segment>,
             "Creates a line segment from two points.",
             {"SELECT lseg(point(-1, 0), point(1, 0))", "[(-1,0),(1,0)]"}),
    function(1530, "length(lseg) -> double precision", kOverShapes<length_of_segment>,
             "Length of a line segment.", {"SELECT length(lseg '[(0,0),(3,4)]')", "5"}),
    internal(1487, "lseg_length(lseg) -> double precision", kOverShapes<length_of_segment>),
    internal(225, "lseg_center(lseg) -> point", kOverShapes<middle_of_segment>),
    internal(1532, "point(lseg) -> point", kOverShapes<middle_of_segment>),
    internal(999, "lseg_eq(lseg, lseg) -> boolean", kOverShapes<same_segment>),
    internal(1482, "lseg_ne(lseg, lseg) -> boolean", kOverShapes<another_segment>),
    internal(994, "lseg_intersect(lseg, lseg) -> boolean", kOverShapes<do_segments_cross>),
    internal(362, "lseg_interpt(lseg, lseg) -> point", kOverShapes<crossing_of_segments>),
    internal(997, "lseg_vertical(lseg) -> boolean", kOverShapes<is_upright_segment>),
    internal(998, "lseg_horizontal(lseg) -> boolean", kOverShapes<is_level_segment>),
    internal(1410, "isvertical(lseg) -> boolean", kOverShapes<is_upright_segment>),
    internal(1411, "ishorizontal(lseg) -> boolean", kOverShapes<is_level_segment>),
    internal(363, "dist_ps(point, lseg) -> double precision",
             kOverShapes<swapped<distance_from_segment>>),
    internal(380, "dist_sp(lseg, point) -> double precision", kOverShapes<distance_from_segment>),
    function(1493, "line(point, point) -> line", kOverShapes<make_line>,
             "Creates the line through two points.",
             {"SELECT line(point(-1, 0), point(1, 0))", "{0,-1,0}"}),
    internal(1492, "line_eq(line, line) -> boolean", kOverShapes<same_line>),
};

}  // namespace

std::span<const FunctionSpec> point_functions() {
    return kPointFunctions;
}

}  // namespace aerolith
