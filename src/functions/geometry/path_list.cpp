#include <algorithm>

#include "common/stop_point.h"
#include "functions/families.h"
#include "functions/geometry/measures.h"
#include "functions/geometry/over_shapes.h"
#include "functions/spec.h"
#include "functions/typed_order.h"

namespace aerolith {
namespace {

std::int32_t points_of_path(const Path& path) {
    return static_cast<std::int32_t>(path.points.size());
}
bool is_closed_path(const Path& path) {
    return path.is_closed;
}
bool is_open_path(const Path& path) {
    return !path.is_closed;
}
Path close_path(const Path& path) {
    return {true, path.points};
}
Path open_path(const Path& path) {
    return {false, path.points};
}

double path_length(const Path& path) {
    double length = 0;
    for (std::size_t i = 0; i < path.points.size(); ++i) {
        if (i == 0 && !path.is_closed) continue;
        const Point& before = i ? path.points[i - 1] : path.points.back();
        length += distance(before, path.points[i]);
    }
    return length;
}
std::optional<double> path_area(const Path& path) {
    if (!path.is_closed) return std::nullopt;
    double twice = 0;
    for (std::size_t i = 0; i < path.points.size(); ++i) {
        const Point a = path.points[i], b = path.points[(i + 1) % path.points.size()];
        twice += a.x * b.y - a.y * b.x;
    }
    return std::fabs(twice) / 2;
}

std::optional<Path> join_paths(const Path& a, const Path& b) {
    if (a.is_closed || b.is_closed) return std::nullopt;
    Path joined = a;
    joined.points.insert(joined.points.end(), b.points.begin(), b.points.end());
    return joined;
}
Path move_path(const Path& path, Point by) {
    Path moved = path;
    for (Point& point : moved.points) point = add_points(point, by);
    return moved;
}
Path move_path_back(const Path& path, Point by) {
    return move_path(path, {-by.x, -by.y});
}
Result<Path> stretch_path(const Path& path, Point by) {
    Path stretched = path;
    for (Point& point : stretched.points) point = TRY(multiply_points(point, by));
    return stretched;
}

// Paths are compared by their number of points.
template <class Is>
bool compare_paths(const Path& a, const Path& b) {
    return Is::of(a.points.size(), b.points.size());
}

std::int32_t points_of_polygon(const Polygon& polygon) {
    return static_cast<std::int32_t>(polygon.points.size());
}
Polygon polygon_of_box(const Box& box) {
    return {{box.low, {box.low.x, box.high.y}, box.high, {box.high.x, box.low.y}}};
}
Result<Polygon> polygon_of_path(const Path& path) {
    if (!path.is_closed)
        return Error(SqlState::kInvalidParameterValue, "open path cannot be converted to polygon");
    return Polygon{path.points};
}
Path path_of_polygon(const Polygon& polygon) {
    return {true, polygon.points};
}
Box box_of_polygon(const Polygon& polygon) {
    return box_around(polygon.points);
}
Point center_of_polygon(const Polygon& polygon) {
    Point sum;
    for (const Point& point : polygon.points) sum = add_points(sum, point);
    const auto count = static_cast<double>(polygon.points.size());
    return {sum.x / count, sum.y / count};
}
Circle circle_of_polygon(const Polygon& polygon) {
    const Point center = center_of_polygon(polygon);
    double sum = 0;
    for (const Point& point : polygon.points) sum += distance(center, point);
    return {center, sum / static_cast<double>(polygon.points.size())};
}

bool has_polygon_point(const Polygon& polygon, Point point) {
    return is_within(point, polygon.points);
}
/// Returns true if both polygons have the same vertices in cyclic order, in either direction.
bool same_polygon(const Polygon& a, const Polygon& b) {
    const std::size_t count = a.points.size();
    if (count != b.points.size()) return false;
    for (std::size_t begin = 0; begin < count; ++begin) {
        bool forwards = true, backwards = true;
        stop_point();
        for (std::size_t i = 0; i < count && (forwards || backwards); ++i) {
            forwards = forwards && are_close(a.points[i], b.points[(begin + i) % count]);
            backwards = backwards && are_close(a.points[i], b.points[(begin + count - i) % count]);
        }
        if (forwards || backwards) return true;
    }
    return false;
}

constexpr FunctionSpec kPathFunctions[] = {
    function(1545, "npoints(path) -> integer", kOverShapes<points_of_path>,
             "Number of points in a path.", {"SELECT npoints(path '[(0,0),(1,1),(2,0)]')", "3"}),
    function(1430, "isclosed(path) -> boolean", kOverShapes<is_closed_path>,
             "Tests whether a path is closed.",
             {"SELECT isclosed(path '((0,0),(1,1),(2,0))')", "t"}),
    function(1431, "isopen(path) -> boolean", kOverShapes<is_open_path>,
             "Tests whether a path is open.", {"SELECT isopen(path '[(0,0),(1,1),(2,0)]')", "t"}),
    function(1433, "pclose(path) -> path", kOverShapes<close_path>,
             "Converts a path to a closed path.",
             {"SELECT pclose(path '[(0,0),(1,1),(2,0)]')", "((0,0),(1,1),(2,0))"}),
    function(1434, "popen(path) -> path", kOverShapes<open_path>,
             "Converts a path to an open path.",
             {"SELECT popen(path '((0,0),(1,1),(2,0))')", "[(0,0),(1,1),(2,0)]"}),
    function(1531, "length(path) -> double precision", kOverShapes<path_length>,
             "Total length of a path.", {"SELECT length(path '((-1,0),(1,0))')", "4"}),
    function(979, "area(path) -> double precision", kOverShapes<path_area>,
             "Area enclosed by a closed path, or null for an open path.",
             {"SELECT area(path '((0,0),(0,2),(2,2),(2,0))')", "4"}),
    internal(1432, "path_npoints(path) -> integer", kOverShapes<points_of_path>),
    internal(987, "path_length(path) -> double precision", kOverShapes<path_length>),
    internal(1435, "path_add(path, path) -> path", kOverShapes<join_paths>),
    internal(1436, "path_add_pt(path, point) -> path", kOverShapes<move_path>),
    internal(1437, "path_sub_pt(path, point) -> path", kOverShapes<move_path_back>),
    internal(1438, "path_mul_pt(path, point) -> path", kOverShapes<stretch_path>),
    internal(984, "path_n_eq(path, path) -> boolean", kOverShapes<compare_paths<IsEqual>>),
    internal(982, "path_n_lt(path, path) -> boolean", kOverShapes<compare_paths<IsLess>>),
    internal(983, "path_n_gt(path, path) -> boolean", kOverShapes<compare_paths<IsGreater>>),
    internal(985, "path_n_le(path, path) -> boolean", kOverShapes<compare_paths<IsLessEqual>>),
    internal(986, "path_n_ge(path, path) -> boolean", kOverShapes<compare_paths<IsGreaterEqual>>),
    function(1556, "npoints(polygon) -> integer", kOverShapes<points_of_polygon>,
             "Number of vertices of a polygon.", {"SELECT npoints(polygon '((1,1),(0,0))')", "2"}),
    internal(1445, "poly_npoints(polygon) -> integer", kOverShapes<points_of_polygon>),
    internal(1448, "polygon(box) -> polygon", kOverShapes<polygon_of_box>),
    internal(1449, "polygon(path) -> polygon", kOverShapes<polygon_of_path>),
    internal(1447, "path(polygon) -> path", kOverShapes<path_of_polygon>),
    internal(5011, "spg_poly_quad_compress(polygon) -> box", kOverShapes<box_of_polygon>),
    internal(1446, "box(polygon) -> box", kOverShapes<box_of_polygon>),
    internal(1540, "point(polygon) -> point", kOverShapes<center_of_polygon>),
    internal(227, "poly_center(polygon) -> point", kOverShapes<center_of_polygon>),
    internal(1474, "circle(polygon) -> circle", kOverShapes<circle_of_polygon>),
    internal(1428, "poly_contain_pt(polygon, point) -> boolean", kOverShapes<has_polygon_point>),
    internal(1429, "pt_contained_poly(point, polygon) -> boolean",
             kOverShapes<swapped<has_polygon_point>>),
    internal(339, "poly_same(polygon, polygon) -> boolean", kOverShapes<same_polygon>),
};

}  // namespace

std::span<const FunctionSpec> path_functions() {
    return kPathFunctions;
}

}  // namespace aerolith
