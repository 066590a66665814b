#pragma once

#include <array>
#include <cmath>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"

namespace aerolith {

/// Differences up to this are none, as PostgreSQL's geometric operators have it.
inline constexpr double kGeometryTolerance = 1e-6;

inline bool are_close(double a, double b) {
    return a == b || std::fabs(a - b) <= kGeometryTolerance || (std::isnan(a) && std::isnan(b));
}

struct Point {
    double x = 0, y = 0;
};
inline bool are_close(Point a, Point b) {
    return are_close(a.x, b.x) && are_close(a.y, b.y);
}

// Every shape is stored as its numbers, 8 bytes each, little endian; a path has a byte before them
// that says whether it is closed.
struct LineSegment {
    Point from, to;
};
struct Box {
    Point high, low;
    /// Of any two corners that lie across.
    static Box of(Point a, Point b);
};
/// ax + by + c = 0
struct Line {
    double a = 0, b = 0, c = 0;
    static Line through(Point from, Point to);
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
Shape load_shape(std::string_view stored);
template <class Shape>
void store_shape(const Shape& shape, std::string& out);
template <>
Path load_shape<Path>(std::string_view stored);
template <>
void store_shape<Path>(const Path& path, std::string& out);
template <>
Polygon load_shape<Polygon>(std::string_view stored);
template <>
void store_shape<Polygon>(const Polygon& polygon, std::string& out);

}  // namespace aerolith
