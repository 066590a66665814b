#include "functions/geometry/measures.h"

#include <algorithm>

#include "common/stop_point.h"

namespace aerolith {
namespace {

Status check_coordinate_product(double a, double b) {
    if (std::isinf(a * b) && !std::isinf(a) && !std::isinf(b))
        return Error(SqlState::kNumericValueOutOfRange, "value out of range: overflow");
    if (a * b == 0 && a != 0 && b != 0)
        return Error(SqlState::kNumericValueOutOfRange, "value out of range: underflow");
    return {};
}

}  // namespace

double distance(Point a, Point b) {
    // Scaled by the longer side: std::hypot() differs from PostgreSQL in the last digit.
    const double x = std::fabs(a.x - b.x), y = std::fabs(a.y - b.y);
    if (!std::isfinite(x) || !std::isfinite(y) || x == 0 || y == 0) return std::hypot(x, y);
    const double share = std::min(x, y) / std::max(x, y);
    return std::max(x, y) * std::sqrt(1 + share * share);
}

bool is_on(Point at, const LineSegment& segment) {
    return are_close(distance(at, segment.from) + distance(at, segment.to),
                     distance(segment.from, segment.to));
}

std::optional<Point> crossing(Line one, Line other) {
    if (are_close(one.b, 0.0)) std::swap(one, other);
    if (are_close(one.b, 0.0) || are_close(other.a, one.a * (other.b / one.b))) return std::nullopt;
    const double x = (one.b * other.c - other.b * one.c) / (one.a * other.b - other.a * one.b);
    return Point{x + 0.0, -(one.a * x + one.c) / one.b + 0.0};  // no -0
}

std::optional<Point> crossing(const LineSegment& segment, Line other) {
    const std::optional<Point> found = crossing(Line::through(segment.from, segment.to), other);
    if (!found || !is_on(*found, segment)) return std::nullopt;
    const Point at = *found;
    return are_close(at, segment.from) ? segment.from : are_close(at, segment.to) ? segment.to : at;
}

Line perpendicular(const LineSegment& segment, Point through) {
    const auto [from, to] = segment;
    if (are_close(from.x, to.x)) return {0, -1, through.y};
    if (are_close(from.y, to.y)) return {-1, 0, through.x};
    return Line::with_slope(through, (from.x - to.x) / (to.y - from.y));
}

// A vector projection would be simpler, but its result differs from PostgreSQL's in the last digits.
double distance(const LineSegment& segment, Point point) {
    const std::optional<Point> foot = crossing(segment, perpendicular(segment, point));
    return foot ? distance(*foot, point)
                : std::fmin(distance(segment.from, point), distance(segment.to, point));
}

Point middle(Point a, Point b) {
    return {(a.x + b.x) / 2, (a.y + b.y) / 2};
}

std::optional<Point> crossing(const LineSegment& a, const LineSegment& b) {
    const std::optional<Point> at = crossing(a, Line::through(b.from, b.to));
    return at && is_on(*at, b) ? at : std::nullopt;
}

Point add_points(Point a, Point b) {
    return {a.x + b.x, a.y + b.y};
}
Point subtract_points(Point a, Point b) {
    return {a.x - b.x, a.y - b.y};
}
Result<Point> multiply_points(Point a, Point b) {
    for (const double left : {a.x, a.y})
        for (const double right : {b.x, b.y}) TRY(check_coordinate_product(left, right));
    return Point{a.x * b.x - a.y * b.y, a.x * b.y + a.y * b.x};
}
Result<Point> divide_points(Point a, Point b) {
    for (const double part : {b.x, b.y}) TRY(check_coordinate_product(part, part));
    const double square = b.x * b.x + b.y * b.y;
    if (square == 0) return Error(SqlState::kDivisionByZero, "division by zero");
    const Point product = TRY(multiply_points(a, {b.x, -b.y}));
    return Point{product.x / square, product.y / square};
}

Box box_around(const std::vector<Point>& points) {
    Box box{points.front(), points.front()};
    for (const Point& point : points) {
        box.high = {std::max(box.high.x, point.x), std::max(box.high.y, point.y)};
        box.low = {std::min(box.low.x, point.x), std::min(box.low.y, point.y)};
    }
    return box;
}

bool is_within(Point point, const std::vector<Point>& border) {
    int winding = 0;
    WorkCounter work;
    for (std::size_t i = 0, before = border.size() - 1; i < border.size(); before = i++) {
        work.add();
        const Point a = border[before], b = border[i];
        if (are_close(distance(LineSegment{a, b}, point), 0.0)) return true;
        // The nonzero winding rule: an area that the boundary encircles twice is still inside.
        if ((a.y > point.y) != (b.y > point.y) &&
            point.x < (a.x - b.x) * (point.y - b.y) / (a.y - b.y) + b.x)
            winding += a.y > point.y ? 1 : -1;
    }
    return winding != 0;
}

}  // namespace aerolith
