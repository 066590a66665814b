#pragma once

#include <array>
#include <cmath>
#include <string>
#include <string_view>
#include <vector>

#include "common/bytes.h"
#include "common/result.h"

namespace aerolith {

/// Coordinates that differ by at most this much are treated as equal, as in PostgreSQL's geometric operators.
inline constexpr double kGeometryTolerance = 1e-6;

inline bool are_close(double a, double b) {
    return a == b || std::fabs(a - b) <= kGeometryTolerance;
}
/// Compares two numbers exactly, treating NaN as equal to itself.
inline bool are_identical(double a, double b) {
    return a == b || (std::isnan(a) && std::isnan(b));
}

struct Point {
    double x = 0, y = 0;
};
inline bool are_close(Point a, Point b) {
    if (std::isnan(a.x) || std::isnan(a.y))
        return are_identical(a.x, b.x) && are_identical(a.y, b.y);
    return are_close(a.x, b.x) && are_close(a.y, b.y);
}

// Shapes are stored as a sequence of 8-byte little-endian doubles. A path has an additional leading byte that is
// nonzero if the path is closed.
struct LineSegment {
    Point from, to;
};
struct Box {
    Point high, low;
    /// Returns the box with the opposite corners `a` and `b`.
    static Box of(Point a, Point b);
};
/// The line ax + by + c = 0.
struct Line {
    double a = 0, b = 0, c = 0;
    static Line through(Point from, Point to);
    /// Returns the line through `point`. An infinite slope means vertical.
    static Line with_slope(Point point, double slope);
};
struct Circle {
    Point center;
    double radius = 0;
};
struct Path {
    bool is_closed = false;
    std::vector<Point> points;
};
struct Polygon {
    std::vector<Point> points;
};

template <class Shape>
Shape load_shape(std::string_view stored) {
    static_assert(std::is_trivially_copyable_v<Shape>);
    return load_little<Shape>(stored.data());
}

template <class Shape>
void store_shape(const Shape& shape, std::string& out) {
    append_little(out, shape);
}

template <>
Path load_shape<Path>(std::string_view stored);
template <>
void store_shape<Path>(const Path& path, std::string& out);
template <>
Polygon load_shape<Polygon>(std::string_view stored);
template <>
void store_shape<Polygon>(const Polygon& polygon, std::string& out);

}  // namespace aerolith
