#include "types/geometry/shapes.h"

#include "common/bytes.h"

namespace aerolith {
namespace {

constexpr std::size_t kPointSize = 2 * sizeof(double);

std::vector<Point> load_points(std::string_view stored) {
    std::vector<Point> points(stored.size() / kPointSize);
    std::memcpy(points.data(), stored.data(), points.size() * kPointSize);
    return points;
}
void store_points(const std::vector<Point>& points, std::string& out) {
    out.append(reinterpret_cast<const char*>(points.data()), points.size() * kPointSize);
}

}  // namespace

Box Box::of(Point a, Point b) {
    auto greater = [](double l, double r) { return std::isnan(l) || l > r ? l : r; };
    auto lesser = [](double l, double r) { return std::isnan(r) || l <= r ? l : r; };
    return {{greater(a.x, b.x), greater(a.y, b.y)}, {lesser(a.x, b.x), lesser(a.y, b.y)}};
}

Line Line::through(Point from, Point to) {
    if (are_close(from.x, to.x)) return {-1, 0, from.x};
    if (are_close(from.y, to.y)) return {0, -1, from.y};
    return with_slope(from, (from.y - to.y) / (from.x - to.x));
}

Line Line::with_slope(Point point, double slope) {
    if (std::isinf(slope)) return {-1, 0, point.x};
    if (slope == 0) return {0, -1, point.y};
    const double c = point.y - slope * point.x;
    return {slope, -1, c == 0 ? 0 : c};  // no -0
}

template <>
Path load_shape<Path>(std::string_view stored) {
    return {stored[0] != 0, load_points(stored.substr(1))};
}
template <>
void store_shape<Path>(const Path& path, std::string& out) {
    out += static_cast<char>(path.is_closed);
    store_points(path.points, out);
}
template <>
Polygon load_shape<Polygon>(std::string_view stored) {
    return {load_points(stored)};
}
template <>
void store_shape<Polygon>(const Polygon& polygon, std::string& out) {
    store_points(polygon.points, out);
}

}  // namespace aerolith
