// The operators that relate lines, segments, boxes and paths to each other: intersection, distance and closest point.
#include <algorithm>

#include "common/stop_point.h"
#include "functions/families.h"
#include "functions/geometry/measures.h"
#include "functions/geometry/over_shapes.h"
#include "functions/spec.h"

namespace aerolith {
namespace {

constexpr double kVerticalSlope = std::numeric_limits<double>::infinity();

bool is_about_zero(double value) {
    return are_close(value, 0.0);
}

/// A point on one shape, and its distance from another shape.
struct Approach {
    Point point;
    double distance;

    void prefer(const Approach& other) {
        if (other.distance < distance || (std::isnan(distance) && !std::isnan(other.distance)))
            *this = other;
    }
};

double segment_slope(const LineSegment& segment) {
    const auto [from, to] = segment;
    if (are_close(from.x, to.x)) return kVerticalSlope;
    return are_close(from.y, to.y) ? 0 : (from.y - to.y) / (from.x - to.x);
}
double line_slope(const Line& line) {
    return is_about_zero(line.a) ? 0 : is_about_zero(line.b) ? kVerticalSlope : line.a / -line.b;
}

bool is_level_line(const Line& line) {
    return is_about_zero(line.a);
}
bool is_upright_line(const Line& line) {
    return is_about_zero(line.b);
}
std::optional<Point> crossing_of_lines(const Line& a, const Line& b) {
    return crossing(a, b);
}
bool do_lines_cross(const Line& a, const Line& b) {
    return crossing(a, b).has_value();
}
bool are_parallel_lines(const Line& a, const Line& b) {
    return !do_lines_cross(a, b);
}
bool are_perpendicular_lines(const Line& a, const Line& b) {
    if (is_level_line(a)) return is_upright_line(b);
    if (is_level_line(b)) return is_upright_line(a);
    if (is_upright_line(a) || is_upright_line(b)) return false;
    return are_close(a.a * b.a / (a.b * b.b), -1.0);
}
double distance_of_lines(const Line& a, const Line& b) {
    if (do_lines_cross(a, b)) return 0;
    const double ratio = !is_level_line(a) && !is_level_line(b)       ? a.a / b.a
                         : !is_upright_line(a) && !is_upright_line(b) ? a.b / b.b
                                                                      : 1;
    return std::fabs(a.c - ratio * b.c) / distance(Point{}, Point{a.a, a.b});
}

bool are_parallel_segments(const LineSegment& a, const LineSegment& b) {
    return are_close(segment_slope(a), segment_slope(b));
}
bool are_perpendicular_segments(const LineSegment& a, const LineSegment& b) {
    const auto [from, to] = b;
    return are_close(segment_slope(a), are_close(from.x, to.x) ? 0
                                       : are_close(from.y, to.y)
                                           ? kVerticalSlope
                                           : (from.x - to.x) / (to.y - from.y));
}
template <bool (*is)(double, double)>
bool compare_segment_lengths(const LineSegment& a, const LineSegment& b) {
    return is(distance(a.from, a.to), distance(b.from, b.to));
}

std::array<LineSegment, 4> box_edges(const Box& box) {
    const Point upper_left{box.low.x, box.high.y}, lower_right{box.high.x, box.low.y};
    return {{{box.low, upper_left},
             {box.high, upper_left},
             {box.low, lower_right},
             {box.high, lower_right}}};
}
std::vector<LineSegment> path_segments(const Path& path) {
    std::vector<LineSegment> segments;
    for (std::size_t i = path.is_closed ? 0 : 1; i < path.points.size(); ++i)
        segments.push_back({i ? path.points[i - 1] : path.points.back(), path.points[i]});
    return segments;
}

bool is_point_on_line(Point point, const Line& line) {
    return is_about_zero(line.a * point.x + line.b * point.y + line.c);
}
bool is_point_on_path(Point point, const Path& path) {
    if (path.is_closed) return is_within(point, path.points);
    return std::ranges::any_of(path_segments(path),
                               [&](const LineSegment& part) { return is_on(point, part); });
}
bool is_point_inside_box(Point point, const Box& box) {
    return box.low.x <= point.x && point.x <= box.high.x && box.low.y <= point.y &&
           point.y <= box.high.y;
}
bool is_segment_on_line(const LineSegment& segment, const Line& line) {
    return is_point_on_line(segment.from, line) && is_point_on_line(segment.to, line);
}
bool is_segment_in_box(const LineSegment& segment, const Box& box) {
    return is_point_inside_box(segment.from, box) && is_point_inside_box(segment.to, box);
}

bool does_segment_cross_line(const LineSegment& segment, const Line& line) {
    return crossing(segment, line).has_value();
}
bool does_line_cross_box(const Line& line, const Box& box) {
    return std::ranges::any_of(box_edges(box), [&](const LineSegment& edge) {
        return does_segment_cross_line(edge, line);
    });
}
bool does_segment_meet_box(const LineSegment& segment, const Box& box) {
    return is_point_inside_box(segment.from, box) || is_point_inside_box(segment.to, box) ||
           std::ranges::any_of(box_edges(box), [&](const LineSegment& edge) {
               return crossing(edge, segment).has_value();
           });
}
bool do_paths_cross(const Path& a, const Path& b) {
    const std::vector<LineSegment> others = path_segments(b);
    for (const LineSegment& part : path_segments(a)) {
        stop_point();
        for (const LineSegment& other : others)
            if (crossing(part, other)) return true;
    }
    return false;
}

// Each approach() returns the point of its first argument that is closest to the second.
Approach approach(const Line& line, Point point) {
    const double slope = is_level_line(line) || is_upright_line(line) ? 0 : line.b / line.a;
    const Line across = is_level_line(line) ? Line{-1, 0, point.x} : Line::with_slope(point, slope);
    const std::optional<Point> foot = crossing(across, line);
    return foot ? Approach{*foot, distance(*foot, point)} : Approach{point, std::nan("")};
}
Approach approach(const LineSegment& segment, const Line& line) {
    if (const std::optional<Point> at = crossing(segment, line)) return {*at, 0};
    const double from = approach(line, segment.from).distance,
                 to = approach(line, segment.to).distance;
    return from < to ? Approach{segment.from, from} : Approach{segment.to, to};
}
Approach approach(const LineSegment& segment, Point point) {
    const Point closest = approach(segment, perpendicular(segment, point)).point;
    return {closest, distance(closest, point)};
}
Approach approach(const LineSegment& segment, const LineSegment& other) {
    if (const std::optional<Point> at = crossing(segment, other)) return {*at, 0};
    Approach best = approach(segment, other.from);
    best.prefer(approach(segment, other.to));
    for (const Point end : {segment.from, segment.to})
        best.prefer({end, approach(other, end).distance});
    return best;
}
Approach approach(const Box& box, const LineSegment& segment) {
    if (does_segment_meet_box(segment, box))
        return {approach(segment, middle(box.high, box.low)).point, 0};
    const std::array<LineSegment, 4> edges = box_edges(box);
    Approach best = approach(edges[0], segment);
    for (const LineSegment& edge : std::span(edges).subspan(1))
        best.prefer(approach(edge, segment));
    return best;
}

template <class A, class B>
double distance_between(const A& a, const B& b) {
    return approach(a, b).distance;
}
template <class A, class B>
std::optional<Point> closest_on_second(const A& a, const B& b) {
    const Approach found = approach(b, a);
    return std::isnan(found.distance) ? std::nullopt : std::optional(found.point);
}
std::optional<Point> closest_to_line(const Line& line, const LineSegment& segment) {
    if (segment_slope(segment) == line_slope(line)) return std::nullopt;
    return closest_on_second(line, segment);
}
std::optional<Point> closest_to_segment(const LineSegment& a, const LineSegment& b) {
    if (segment_slope(a) == segment_slope(b)) return std::nullopt;
    return closest_on_second(a, b);
}

template <class Shape>
std::optional<double> distance_from_path(const Path& path, const Shape& shape) {
    std::optional<double> least;
    for (const LineSegment& part : path_segments(path)) {
        const double next = approach(part, shape).distance;
        if (!least || next < *least) least = next;
    }
    return least;
}
double distance_of_path_and_point(const Path& path, Point point) {
    return distance_from_path(path, point).value_or(0);
}
std::optional<double> distance_of_paths(const Path& a, const Path& b) {
    std::optional<double> least;
    for (const LineSegment& part : path_segments(b)) {
        const std::optional<double> next = distance_from_path(a, part);
        if (!least || next < least) least = next;
    }
    return least;
}
Result<Path> divide_path(const Path& path, Point by) {
    Path divided = path;
    for (Point& point : divided.points) point = TRY(divide_points(point, by));
    return divided;
}

using Lseg = LineSegment;

constexpr FunctionSpec kLineFunctions[] = {
    internal(1499, "line_horizontal(line) -> boolean", kOverShapes<is_level_line>),
    internal(1415, "ishorizontal(line) -> boolean", kOverShapes<is_level_line>),
    internal(1498, "line_vertical(line) -> boolean", kOverShapes<is_upright_line>),
    internal(1414, "isvertical(line) -> boolean", kOverShapes<is_upright_line>),
    internal(1494, "line_interpt(line, line) -> point", kOverShapes<crossing_of_lines>),
    internal(1495, "line_intersect(line, line) -> boolean", kOverShapes<do_lines_cross>),
    internal(1496, "line_parallel(line, line) -> boolean", kOverShapes<are_parallel_lines>),
    internal(1412, "isparallel(line, line) -> boolean", kOverShapes<are_parallel_lines>),
    internal(1497, "line_perp(line, line) -> boolean", kOverShapes<are_perpendicular_lines>),
    internal(1413, "isperp(line, line) -> boolean", kOverShapes<are_perpendicular_lines>),
    internal(239, "line_distance(line, line) -> double precision", kOverShapes<distance_of_lines>),
    internal(995, "lseg_parallel(lseg, lseg) -> boolean", kOverShapes<are_parallel_segments>),
    internal(1408, "isparallel(lseg, lseg) -> boolean", kOverShapes<are_parallel_segments>),
    internal(996, "lseg_perp(lseg, lseg) -> boolean", kOverShapes<are_perpendicular_segments>),
    internal(1409, "isperp(lseg, lseg) -> boolean", kOverShapes<are_perpendicular_segments>),
    internal(1483, "lseg_lt(lseg, lseg) -> boolean", kOverShapes<compare_segment_lengths<is_less>>),
    internal(1484, "lseg_le(lseg, lseg) -> boolean",
             kOverShapes<compare_segment_lengths<is_at_most>>),
    internal(1485, "lseg_gt(lseg, lseg) -> boolean",
             kOverShapes<swapped<compare_segment_lengths<is_less>>>),
    internal(1486, "lseg_ge(lseg, lseg) -> boolean",
             kOverShapes<swapped<compare_segment_lengths<is_at_most>>>),
    internal(959, "on_pl(point, line) -> boolean", kOverShapes<is_point_on_line>),
    internal(369, "on_ps(point, lseg) -> boolean", kOverShapes<is_on>),
    internal(137, "on_ppath(point, path) -> boolean", kOverShapes<is_point_on_path>),
    internal(1426, "path_contain_pt(path, point) -> boolean",
             kOverShapes<swapped<is_point_on_path>>),
    internal(960, "on_sl(lseg, line) -> boolean", kOverShapes<is_segment_on_line>),
    internal(372, "on_sb(lseg, box) -> boolean", kOverShapes<is_segment_in_box>),
    internal(277, "inter_sl(lseg, line) -> boolean", kOverShapes<does_segment_cross_line>),
    internal(278, "inter_lb(line, box) -> boolean", kOverShapes<does_line_cross_box>),
    internal(373, "inter_sb(lseg, box) -> boolean", kOverShapes<does_segment_meet_box>),
    internal(973, "path_inter(path, path) -> boolean", kOverShapes<do_paths_cross>),
    internal(702, "dist_lp(line, point) -> double precision",
             kOverShapes<distance_between<Line, Point>>),
    internal(725, "dist_pl(point, line) -> double precision",
             kOverShapes<swapped<distance_between<Line, Point>>>),
    internal(727, "dist_sl(lseg, line) -> double precision",
             kOverShapes<distance_between<Lseg, Line>>),
    internal(704, "dist_ls(line, lseg) -> double precision",
             kOverShapes<swapped<distance_between<Lseg, Line>>>),
    internal(381, "dist_bs(box, lseg) -> double precision",
             kOverShapes<distance_between<Box, Lseg>>),
    internal(365, "dist_sb(lseg, box) -> double precision",
             kOverShapes<swapped<distance_between<Box, Lseg>>>),
    internal(361, "lseg_distance(lseg, lseg) -> double precision",
             kOverShapes<distance_between<Lseg, Lseg>>),
    internal(421, "dist_pathp(path, point) -> double precision",
             kOverShapes<distance_of_path_and_point>),
    internal(371, "dist_ppath(point, path) -> double precision",
             kOverShapes<swapped<distance_of_path_and_point>>),
    internal(370, "path_distance(path, path) -> double precision", kOverShapes<distance_of_paths>),
    internal(961, "close_pl(point, line) -> point", kOverShapes<closest_on_second<Point, Line>>),
    internal(366, "close_ps(point, lseg) -> point", kOverShapes<closest_on_second<Point, Lseg>>),
    internal(368, "close_sb(lseg, box) -> point", kOverShapes<closest_on_second<Lseg, Box>>),
    internal(1488, "close_ls(line, lseg) -> point", kOverShapes<closest_to_line>),
    internal(1489, "close_lseg(lseg, lseg) -> point", kOverShapes<closest_to_segment>),
    internal(1439, "path_div_pt(path, point) -> path", kOverShapes<divide_path>),
};

}  // namespace

std::span<const FunctionSpec> line_functions() {
    return kLineFunctions;
}

}  // namespace aerolith
