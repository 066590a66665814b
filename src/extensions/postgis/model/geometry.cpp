#include "extensions/postgis/model/geometry.h"

#include <algorithm>
#include <map>

#include "extensions/postgis/model/arcs.h"

namespace aerolith::postgis {
namespace {

using enum Kind;

constexpr struct {
    std::string_view name;
    Kind multi, plain_part;
    int dimension;
} kKinds[] = {
    {"Geometry", kCollection, kAny, 0},
    {"Point", kMultiPoint, kAny, 0},
    {"LineString", kMultiLineString, kAny, 1},
    {"Polygon", kMultiPolygon, kLineString, 2},
    {"MultiPoint", kCollection, kPoint, 0},
    {"MultiLineString", kCollection, kLineString, 1},
    {"MultiPolygon", kCollection, kPolygon, 2},
    {"GeometryCollection", kCollection, kAny, 0},
    {"CircularString", kMultiCurve, kAny, 1},
    {"CompoundCurve", kMultiCurve, kLineString, 1},
    {"CurvePolygon", kMultiSurface, kLineString, 2},
    {"MultiCurve", kCollection, kLineString, 1},
    {"MultiSurface", kCollection, kPolygon, 2},
    {"PolyhedralSurface", kCollection, kPolygon, 2},
    {"Triangle", kTin, kLineString, 2},
    {"Tin", kCollection, kTriangle, 2},
};

double float_below(double number) {
    constexpr float kMax = std::numeric_limits<float>::max();
    if (std::fabs(number) >= kMax) return std::copysign(kMax, number);
    const auto nearest = static_cast<float>(number);
    return nearest <= number ? nearest : std::nextafter(nearest, -kMax);
}

void add_bounds(const Geometry& geometry, bool with_holes, std::optional<Bounds>& bounds) {
    const Positions& points = geometry.points;
    if (!bounds && !points.empty()) bounds = {points[0], points[0]};
    for (const Position& position : points) bounds->add(position);
    for (std::size_t i = 2; geometry.is(kCircularString) && i < points.size(); i += 2)
        if (const auto arc = Arc::through(points[i - 2], points[i - 1], points[i]))
            arc->add_extremes(*bounds);
    for (const Geometry& part : geometry.parts) {
        add_bounds(part, with_holes, bounds);
        if (geometry.is(kPolygon) && !with_holes) break;
    }
}

}  // namespace

std::string_view name_of(Kind kind) {
    return kKinds[static_cast<int>(kind)].name;
}

std::optional<Kind> kind_named(std::string_view name) {
    const auto same_letter = [](char a, char b) { return (a | 0x20) == (b | 0x20); };
    for (std::size_t i = 0; i < std::size(kKinds); ++i)
        if (std::ranges::equal(name, kKinds[i].name, same_letter)) return static_cast<Kind>(i);
    return std::nullopt;
}

Kind multi_kind(Kind kind) {
    return kKinds[static_cast<int>(kind)].multi;
}

Kind plain_part_kind(Kind kind) {
    return kKinds[static_cast<int>(kind)].plain_part;
}

bool can_contain(Kind whole, Kind part) {
    if (part == kAny) return false;
    if (whole == kCollection || part == plain_part_kind(whole)) return true;
    if (whole == kCompoundCurve) return part == kCircularString;
    if (whole == kCurvePolygon || whole == kMultiCurve) return multi_kind(part) == kMultiCurve;
    return whole == kMultiSurface && part == kCurvePolygon;
}

double nearest_fraction(const Position& a, const Position& b, const Position& p) {
    const double dx = b.x - a.x, dy = b.y - a.y;
    const double fraction = ((p.x - a.x) * dx + (p.y - a.y) * dy) / (dx * dx + dy * dy);
    return fraction > 0 ? std::min(fraction, 1.0) : 0;
}

void Bounds::add(const Position& position) {
    for (int axis = 0; axis < 4; ++axis) {
        if (position[axis] < low[axis] || std::isnan(low[axis])) low[axis] = position[axis];
        if (position[axis] > high[axis] || std::isnan(high[axis])) high[axis] = position[axis];
    }
}

bool Bounds::overlaps(const Bounds& other, int axes) const {
    for (int axis = 0; axis < axes; ++axis)
        if (!(low[axis] <= other.high[axis] && other.low[axis] <= high[axis])) return false;
    return true;
}

bool Bounds::contains(const Bounds& other, int axes) const {
    for (int axis = 0; axis < axes; ++axis)
        if (!(low[axis] <= other.low[axis] && other.high[axis] <= high[axis])) return false;
    return true;
}

double Bounds::gap_to(const Bounds& other) const {
    const auto gap = [&](int axis) {
        return std::max({0.0, low[axis] - other.high[axis], other.low[axis] - high[axis]});
    };
    return distance_xy({}, {gap(0), gap(1)});
}

Bounds Bounds::rounded() const {
    const auto below = [](const Position& p, double sign) {
        return Position{sign * float_below(sign * p.x), sign * float_below(sign * p.y),
                        sign * float_below(sign * p.z), sign * float_below(sign * p.m)};
    };
    return {below(low, 1), below(high, -1)};
}

Geometry Geometry::polygon(Positions shell) const {
    Geometry result = like(kPolygon);
    result.parts.push_back(line(std::move(shell)));
    return result;
}

bool Geometry::is_multi() const {
    return multi_kind(kind) == kCollection;
}

bool Geometry::is_empty() const {
    if (is(kPolygon)) return parts.empty() || parts[0].is_empty();
    return points.empty() && std::ranges::all_of(parts, &Geometry::is_empty);
}

int Geometry::dimension() const {
    int greatest = kKinds[static_cast<int>(kind)].dimension;
    for (std::size_t i = 0; is(kCollection) && i < parts.size(); ++i)
        greatest = std::max(greatest, parts[i].dimension());
    return greatest;
}

std::size_t Geometry::point_count() const {
    std::size_t count = points.size();
    for (const Geometry& part : parts) count += part.point_count();
    return count;
}

const Position* Geometry::first() const {
    for (const Geometry& part : parts)
        if (const Position* found = part.first()) return found;
    return points.empty() ? nullptr : &points.front();
}

const Position* Geometry::last() const {
    for (auto part = parts.rbegin(); part != parts.rend(); ++part)
        if (const Position* found = part->last()) return found;
    return points.empty() ? nullptr : &points.back();
}

bool Geometry::includes(Kind other) const {
    return is(other) ||
           std::ranges::any_of(parts, [&](const Geometry& part) { return part.includes(other); });
}

void Geometry::set_system(std::int32_t new_srid, bool z, bool m) {
    srid = new_srid, has_z = z, has_m = m;
    for (Position& position : points)
        position = {position.x, position.y, z ? position.z : 0, m ? position.m : 0};
    for (Geometry& part : parts) part.set_system(new_srid, z, m);
}

void check_depth(int depth) {
    if (depth > kMaxDepth) fail("geometry has more than {} levels of collections", kMaxDepth);
}

std::vector<Geometry> shapes_of(const Geometry& geometry) {
    std::vector<Geometry> shapes;
    each_shape(geometry, [&](const Geometry& shape) {
        if (!shape.is_empty()) shapes.push_back(shape);
    });
    return shapes;
}

Geometry collected(const Geometry& model, std::vector<Geometry> parts) {
    const bool is_uniform =
        !parts.empty() &&
        std::ranges::count(parts, parts[0].kind, &Geometry::kind) == std::ssize(parts);
    const Kind kind = is_uniform ? multi_kind(parts[0].kind) : kCollection;
    return model.with_parts(kind, std::move(parts));
}

Geometry simplest(const Geometry& model, std::vector<Geometry> parts) {
    return parts.size() == 1 ? std::move(parts[0]) : collected(model, std::move(parts));
}

Geometry homogenized(const Geometry& geometry) {
    if (!geometry.is_multi() || geometry.is_empty())
        return geometry.is_multi() ? geometry.like(geometry.kind) : geometry;
    if (!geometry.is(kCollection)) return geometry.parts.size() == 1 ? geometry.parts[0] : geometry;
    std::map<Kind, std::vector<Geometry>> by_kind;
    for (Geometry& shape : shapes_of(geometry)) by_kind[shape.kind].push_back(std::move(shape));
    std::vector<Geometry> groups;
    for (auto& [kind, shapes] : by_kind) groups.push_back(simplest(geometry, std::move(shapes)));
    return simplest(geometry, std::move(groups));
}

Geometry rectangle(const Geometry& model, const Bounds& bounds) {
    const auto& [low, high] = bounds;
    return model.polygon(
        {low, {low.x, high.y, low.z, low.m}, high, {high.x, low.y, high.z, high.m}, low});
}

std::optional<Bounds> bounds_of(const Geometry& geometry, bool with_holes) {
    std::optional<Bounds> bounds;
    add_bounds(geometry, with_holes, bounds);
    return bounds;
}

// The shoelace formula, relative to the first point, which keeps the precision of large coordinates.
double signed_area(const Positions& ring) {
    double sum = 0;
    for (std::size_t i = 1; i + 1 < ring.size(); ++i)
        sum += (ring[i].x - ring[0].x) * (ring[i + 1].y - ring[i - 1].y);
    return sum / 2;
}

double length_xy(const Positions& line) {
    double length = 0;
    for (std::size_t i = 1; i < line.size(); ++i) length += distance_xy(line[i - 1], line[i]);
    return length;
}

bool is_closed(const Geometry& geometry, bool compares_z) {
    const Position *first = geometry.first(), *last = geometry.last();
    const auto same = [](double a, double b) { return a == b || (std::isnan(a) && std::isnan(b)); };
    return first && same(first->x, last->x) && same(first->y, last->y) &&
           (!compares_z || same(first->z, last->z));
}

bool encloses_volume(const Geometry& surface) {
    if (!(surface.is(kPolyhedralSurface) || surface.is(kTin)) || !surface.has_z ||
        surface.is_empty())
        return false;
    using Corner = std::tuple<double, double, double>;
    std::map<std::pair<Corner, Corner>, std::vector<const Geometry*>> faces;  // by edge
    each_sequence(surface, [&](const Geometry& ring) {
        for (std::size_t i = 1; i < ring.points.size(); ++i) {
            const Position &a = ring.points[i - 1], &b = ring.points[i];
            if (distance_xyz(a, b) > 0)
                faces[std::minmax(Corner{a.x, a.y, a.z}, Corner{b.x, b.y, b.z})].push_back(&ring);
        }
    });
    return std::ranges::all_of(faces, [](const auto& each) {
        return each.second.size() == 2 && each.second[0] != each.second[1];
    });
}

void reverse(Geometry& geometry) {
    std::ranges::reverse(geometry.points);
    for (Geometry& part : geometry.parts) reverse(part);
    if (geometry.is(kCompoundCurve)) std::ranges::reverse(geometry.parts);
}

void orient(Geometry& geometry, bool is_clockwise) {
    each_shape(geometry, [&](Geometry& shape) {
        if (!shape.is(kPolygon) && !shape.is(kTriangle)) return;
        for (Geometry& ring : shape.parts) {
            const double area = signed_area(ring.points);
            if (area != 0 && (area < 0) != (is_clockwise == (&ring == &shape.parts[0])))
                reverse(ring);
        }
    });
}

void check_structure(const Geometry& geometry) {
    const std::size_t count = geometry.points.size();
    if (geometry.is(kLineString) && count == 1)
        fail("invalid geometry: a line string needs at least 2 points");
    if (geometry.is(kCircularString) && count > 0 && (count < 3 || count % 2 == 0))
        fail("invalid geometry: a circular string needs an odd number of points, and at least 3");
    const Position* end = nullptr;
    for (const Geometry& part : geometry.parts) {
        check_structure(part);
        if (geometry.is(kCompoundCurve)) {
            if (part.is_empty() || (end && !(distance_xy(*end, *part.first()) <= 1e-12)))
                fail("invalid geometry: the sections of a compound curve must be connected");
            end = part.last();
        } else if (!geometry.is_multi()) {
            if (part.point_count() < (part.is(kLineString) ? 4u : 3u) ||
                (geometry.is(kTriangle) && part.points.size() != 4))
                fail("invalid geometry: a ring of a {} cannot have {} points",
                     name_of(geometry.kind), part.point_count());
            if (!is_closed(part, !geometry.is(kPolygon)))
                fail("invalid geometry: a ring must end at its first point");
        }
    }
}

void check_same_srid(std::int32_t one, std::int32_t other) {
    if (one != other)
        fail(error(SqlState::kInternalError,
                   "cannot combine geometries with the mixed SRIDs {} and {}", one, other)
                 .hint("Convert one with ST_Transform(), or label it with ST_SetSRID()."));
}

void require_kind(const Geometry& geometry, Kind kind, std::string_view argument) {
    if (!geometry.is(kind))
        fail("{} must be a {}, but is a {}", argument, name_of(kind), name_of(geometry.kind));
}

void fail_kind(const Geometry& geometry) {
    fail("this function does not accept a {}", name_of(geometry.kind));
}

std::int32_t clamped_srid(std::int64_t srid) {
    return static_cast<std::int32_t>(srid > 999'999 ? 999'000 + srid % 999
                                                    : std::max<std::int64_t>(srid, 0));
}

}  // namespace aerolith::postgis
