#pragma once

#include <optional>

#include "types/geometry/shapes.h"

namespace aerolith {

// Comparisons that let a difference of a millionth pass.
inline bool is_less(double a, double b) {
    return a + kGeometryTolerance < b;
}
inline bool is_at_most(double a, double b) {
    return a <= b + kGeometryTolerance;
}

double distance(Point a, Point b);
double distance(const LineSegment& segment, Point point);
Point middle(Point a, Point b);
std::optional<Point> crossing(const LineSegment& a, const LineSegment& b);

Point add_points(Point a, Point b);
Point subtract_points(Point a, Point b);
/// As complex numbers: turned and stretched.
Point multiply_points(Point a, Point b);
Result<Point> divide_points(Point a, Point b);

/// The box around some points. REQUIRES: there are some.
Box box_around(const std::vector<Point>& points);
/// Whether a point lies within what some points enclose, or on its border.
bool is_within(Point point, const std::vector<Point>& border);

}  // namespace aerolith
