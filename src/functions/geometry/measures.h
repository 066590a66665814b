#pragma once

#include <optional>

#include "types/geometry/shapes.h"

namespace aerolith {

// Comparisons with a tolerance of kGeometryTolerance (1e-6).
inline bool is_less(double a, double b) {
    return a + kGeometryTolerance < b;
}
inline bool is_at_most(double a, double b) {
    return a <= b + kGeometryTolerance;
}

double distance(Point a, Point b);
double distance(const LineSegment& segment, Point point);
Point middle(Point a, Point b);
/// Returns the intersection point of two segments, or nullopt if they do not intersect or are parallel.
std::optional<Point> crossing(const LineSegment& a, const LineSegment& b);
/// A zero-length segment is treated as vertical.
std::optional<Point> crossing(const LineSegment& segment, Line other);
std::optional<Point> crossing(Line one, Line other);
bool is_on(Point at, const LineSegment& segment);
/// Returns the line through a point that is perpendicular to `segment`.
Line perpendicular(const LineSegment& segment, Point through);

Point add_points(Point a, Point b);
Point subtract_points(Point a, Point b);
/// Multiplies two points as complex numbers, which rotates and scales `a`. Fails with 22003 on overflow or underflow.
Result<Point> multiply_points(Point a, Point b);
/// Divides two points as complex numbers. Fails with 22012 if `b` is the origin.
Result<Point> divide_points(Point a, Point b);

/// Returns the bounding box of `points`.
/// REQUIRES: `points` is not empty.
Box box_around(const std::vector<Point>& points);
/// Returns true if `point` is inside or on the boundary of the polygon with the vertices `border`.
bool is_within(Point point, const std::vector<Point>& border);

}  // namespace aerolith
