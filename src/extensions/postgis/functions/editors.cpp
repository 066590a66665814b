// Functions that change the coordinates, the dimensions or the kind of a geometry.
#include <bit>

#include "extensions/postgis/functions/shared.h"
#include "extensions/postgis/model/arcs.h"

namespace aerolith::postgis {
namespace {

Geometry mapped(Geometry geometry, auto change) {
    each_position(geometry, change);
    return geometry;
}

Geometry affine(Geometry geometry, double a, double b, double c, double d, double e, double f,
                double g, double h, double i, double dx, double dy, double dz) {
    const bool has_z = geometry.has_z;
    return mapped(std::move(geometry), [&](Position& p) {
        p = has_z ? Position{a * p.x + b * p.y + c * p.z + dx, d * p.x + e * p.y + f * p.z + dy,
                             g * p.x + h * p.y + i * p.z + dz, p.m}
                  : Position{a * p.x + b * p.y + dx, d * p.x + e * p.y + dy, 0, p.m};
    });
}

Geometry affine_2d(Geometry geometry, double a, double b, double d, double e, double dx,
                   double dy) {
    return affine(std::move(geometry), a, b, 0, d, e, 0, 0, 0, 1, dx, dy, 0);
}

Geometry translate(Geometry geometry, double dx, double dy, OptionalReal dz) {
    return affine(std::move(geometry), 1, 0, 0, 0, 1, 0, 0, 0, 1, dx, dy, dz.value_or(0));
}

Geometry translate_and_scale(Geometry geometry, double dx, double dy, double fx, double fy) {
    return affine_2d(std::move(geometry), fx, 0, 0, fy, dx * fx, dy * fy);
}

Geometry rotate(Geometry geometry, double angle, OptionalReal about_x, OptionalReal about_y) {
    const double c = std::cos(angle), s = std::sin(angle), x = about_x.value_or(0),
                 y = about_y.value_or(0);
    return affine_2d(std::move(geometry), c, -s, s, c, x - c * x + s * y, y - s * x - c * y);
}

OptionalGeometry rotate_about(Geometry geometry, double angle, const Geometry& center) {
    require_kind(center, Kind::kPoint, "the origin");
    return center.is_empty() ? std::nullopt
                             : OptionalGeometry(rotate(std::move(geometry), angle,
                                                       center.points[0].x, center.points[0].y));
}

Geometry rotate_x(Geometry geometry, double angle) {
    return affine(std::move(geometry), 1, 0, 0, 0, std::cos(angle), -std::sin(angle), 0,
                  std::sin(angle), std::cos(angle), 0, 0, 0);
}

Geometry rotate_y(Geometry geometry, double angle) {
    return affine(std::move(geometry), std::cos(angle), 0, std::sin(angle), 0, 1, 0,
                  -std::sin(angle), 0, std::cos(angle), 0, 0, 0);
}

Geometry scale(Geometry geometry, double fx, double fy, OptionalReal fz) {
    return mapped(std::move(geometry), [&](Position& p) {
        p = {p.x * fx, p.y * fy, p.z * fz.value_or(1), p.m};
    });
}

Geometry scale_by(Geometry geometry, const Geometry& factors, OptionalGeometry about) {
    const Position &f = position_of_point(factors),
                   factor{f.x, f.y, factors.has_z ? f.z : 1, factors.has_m ? f.m : 1};
    const Position origin =
        about && about->is(Kind::kPoint) && about->first() ? about->points[0] : Position();
    return mapped(std::move(geometry), [&](Position& p) {
        for (int axis = 0; axis < 3; ++axis)
            p[axis] = (p[axis] - origin[axis]) * factor[axis] + origin[axis];
        p.m *= factor.m;
    });
}

Geometry swap_ordinates(Geometry geometry, std::string_view names) {
    const auto axis_named = [&](std::size_t i) {
        const std::size_t axis =
            names.size() == 2 ? std::string_view("xyzm").find(static_cast<char>(names[i] | 0x20))
                              : 4;
        if (axis > 3) fail("the ordinates must be two of the letters x, y, z and m");
        if ((axis == 2 && !geometry.has_z) || (axis == 3 && !geometry.has_m))
            fail("the geometry has no ordinate {}", names[i]);
        return static_cast<int>(axis);
    };
    const int one = axis_named(0), other = axis_named(1);
    return mapped(std::move(geometry), [&](Position& p) { std::swap(p[one], p[other]); });
}

Geometry flip_coordinates(Geometry geometry) {
    return swap_ordinates(std::move(geometry), "xy");
}

Geometry shift_longitude(Geometry geometry) {
    return mapped(std::move(geometry), [](Position& p) {
        p.x += p.x < 0 ? 360 : p.x > 180 ? -360 : 0;
    });
}

/// Clears the bits of the mantissa that `digits` decimals do not need.
double quantized(double number, std::int32_t digits) {
    const double needed = std::ceil(digits * std::log2(10.0)) + 1 + std::logb(number);
    if (number == 0 || !(needed < 52)) return number;
    return std::bit_cast<double>(std::bit_cast<std::uint64_t>(number) &
                                 ~std::uint64_t{0}
                                     << (52 - static_cast<int>(std::max(needed, 1.0))));
}

Geometry quantize(Geometry geometry, std::int32_t x, OptionalInt y, OptionalInt z, OptionalInt m) {
    return mapped(std::move(geometry), [&](Position& p) {
        p = {quantized(p.x, x), quantized(p.y, y.value_or(x)), quantized(p.z, z.value_or(x)),
             quantized(p.m, m.value_or(x))};
    });
}

/// The optional arguments are the values of the added ordinates.
template <bool has_z, bool has_m>
Geometry force_dimensions(Geometry geometry, OptionalReal first, OptionalReal second) {
    const bool adds_z = !geometry.has_z, adds_m = !geometry.has_m;
    each_position(geometry, [&](Position& p) {
        if (adds_z) p.z = first.value_or(0);
        if (adds_m) p.m = (has_z ? second : first).value_or(0);
    });
    geometry.set_system(geometry.srid, has_z, has_m);
    return geometry;
}

Geometry as_multi(const Geometry& geometry) {
    if (geometry.is_multi()) return geometry;
    return geometry.is_empty() ? geometry.like(multi_kind(geometry.kind))
                               : collected(geometry, {geometry});
}

Geometry force_collection(const Geometry& geometry) {
    return geometry.with_parts(Kind::kCollection,
                               geometry.is_multi() ? geometry.parts : std::vector{geometry});
}

Geometry force_curve(Geometry geometry) {
    if (geometry.is(Kind::kLineString))
        return geometry.with_parts(Kind::kCompoundCurve, geometry.is_empty()
                                                             ? std::vector<Geometry>()
                                                             : std::vector{geometry});
    if (geometry.is(Kind::kPolygon)) geometry.kind = Kind::kCurvePolygon;
    if (geometry.is(Kind::kMultiLineString)) geometry.kind = Kind::kMultiCurve;
    if (geometry.is(Kind::kMultiPolygon)) geometry.kind = Kind::kMultiSurface;
    return geometry;
}

/// Version 1.1 of Simple Features lacks triangles and polyhedral surfaces, and both versions lack curves.
Geometry force_simple_features(Geometry geometry, OptionalText version) {
    geometry = linearized(std::move(geometry));
    if (version && version->starts_with("1.2")) return geometry;
    if (geometry.is(Kind::kTriangle)) geometry.kind = Kind::kPolygon;
    if (geometry.kind > Kind::kCollection) geometry.kind = Kind::kCollection;
    for (Geometry& part : geometry.parts) part = force_simple_features(std::move(part), version);
    return geometry;
}

template <bool is_clockwise>
Geometry force_orientation(Geometry geometry) {
    orient(geometry, is_clockwise);
    return geometry;
}

Geometry reversed(Geometry geometry) {
    reverse(geometry);
    return geometry;
}

Geometry curve_to_line(Geometry geometry, double tolerance, std::int32_t unit, std::int32_t flags) {
    return linearized(std::move(geometry), {tolerance, unit, flags});
}

Geometry collection_extract(const Geometry& geometry, OptionalInt type) {
    const int number = type.value_or(0);
    if (number < 0 || number > 3)
        fail("the type must be 1 for points, 2 for lines or 3 for polygons");
    if (!geometry.is_multi())
        return number == 0 || geometry.dimension() == number - 1
                   ? geometry
                   : geometry.like(static_cast<Kind>(number));
    return extracted(geometry, number == 0 ? std::nullopt : std::optional(number - 1));
}

Positions::iterator point_at(Geometry& line, std::int64_t index, std::int64_t count) {
    if (index < 0 || index >= count)
        fail("point index {} is out of the range from 0 to {}", index, count - 1);
    return line.points.begin() + index;
}

Geometry add_point(Geometry line, const Geometry& point, OptionalInt index) {
    require_kind(line, Kind::kLineString, "the first argument");
    require_kind(point, Kind::kPoint, "the second argument");
    const std::int64_t count = std::ssize(line.points);
    line.points.insert(point_at(line, index.value_or(-1) == -1 ? count : *index, count + 1),
                       point.points.begin(), point.points.end());
    return line;
}

Geometry remove_point(Geometry line, std::int32_t index) {
    require_kind(line, Kind::kLineString, "the first argument");
    line.points.erase(point_at(line, index, std::ssize(line.points)));
    if (line.points.size() < 2) fail("cannot remove a point from a line of one segment");
    return line;
}

Geometry set_point(Geometry line, std::int32_t index, const Geometry& point) {
    require_kind(line, Kind::kLineString, "the first argument");
    *point_at(line, index < 0 ? index + std::ssize(line.points) : index, std::ssize(line.points)) =
        position_of_point(point);
    return line;
}

Geometry scroll(Geometry ring, const Geometry& start) {
    require_kind(ring, Kind::kLineString, "the first argument");
    const Position& wanted = position_of_point(start);
    if (!is_closed(ring, false)) fail("the line must be closed");
    Positions& points = ring.points;
    const auto found =
        std::ranges::find_if(points, [&](const Position& each) { return same_xy(each, wanted); });
    if (found == points.end()) fail("the point is not a vertex of the line");
    std::rotate(points.begin(), found, points.end() - 1);
    points.back() = points.front();
    return ring;
}

Geometry segmentize(Geometry geometry, double max_length) {
    if (geometry.dimension() == 0 || geometry.is_empty()) return geometry;
    if (!(max_length > 0)) fail("the maximum length must be positive");
    return densified(
        std::move(geometry),
        [&](const Position& a, const Position& b) {
            return std::ceil(distance_xy(a, b) / max_length);
        },
        between);
}

Geometry snap_to_cells(Geometry geometry, double width, OptionalReal height) {
    return snapped(std::move(geometry), {}, {width, height.value_or(width)});
}
Geometry snap_to_shifted_cells(Geometry geometry, double x, double y, double width, double height) {
    return snapped(std::move(geometry), {x, y}, {width, height});
}

Geometry snap_all_ordinates(Geometry geometry, const Geometry& origin, double x, double y, double z,
                            double m) {
    return snapped(std::move(geometry), position_of_point(origin), {x, y, z, m});
}

constexpr Definition kEditors[] = {
    strict<affine>("st_affine(geometry, float8, float8, float8, float8, float8, float8, float8, "
                   "float8, float8, float8, float8, float8) -> geometry"),
    strict<affine_2d>(
        "st_affine(geometry, float8, float8, float8, float8, float8, float8) -> geometry"),
    strict<translate>("st_translate(geometry, float8, float8; float8) -> geometry"),
    strict<translate_and_scale>(
        "st_transscale(geometry, float8, float8, float8, float8) -> geometry"),
    strict<rotate>("st_rotate(geometry, float8; float8, float8) -> geometry"),
    strict<rotate_about>("st_rotate(geometry, float8, geometry) -> geometry"),
    strict<rotate_x>("st_rotatex(geometry, float8) -> geometry"),
    strict<rotate_y>("st_rotatey(geometry, float8) -> geometry"),
    strict<rotate>("st_rotatez(geometry, float8) -> geometry"),
    strict<scale>("st_scale(geometry, float8, float8; float8) -> geometry"),
    strict<scale_by>("st_scale(geometry, geometry; origin geometry) -> geometry"),
    strict<swap_ordinates>("st_swapordinates(geom geometry, ords text) -> geometry"),
    strict<flip_coordinates>("st_flipcoordinates(geometry) -> geometry"),
    strict<shift_longitude>("st_shiftlongitude(geometry) -> geometry"),
    lenient<quantize>("st_quantizecoordinates(g geometry, prec_x int4, prec_y int4 = NULL, prec_z "
                      "int4 = NULL, prec_m int4 = NULL) -> geometry"),
    strict<force_dimensions<false, false>>("st_force2d(geometry) -> geometry"),
    strict<force_dimensions<true, false>>(
        "st_force3d|st_force3dz(geom geometry, zvalue float8 = 0.0) -> geometry"),
    strict<force_dimensions<false, true>>(
        "st_force3dm(geom geometry, mvalue float8 = 0.0) -> geometry"),
    strict<force_dimensions<true, true>>(
        "st_force4d(geom geometry, zvalue float8 = 0.0, mvalue float8 = 0.0) -> geometry"),
    strict<as_multi>("st_multi(geometry) -> geometry"),
    strict<force_collection>("st_forcecollection(geometry) -> geometry"),
    strict<force_curve>("st_forcecurve(geometry) -> geometry"),
    strict<force_simple_features>("st_forcesfs(geometry; version text) -> geometry"),
    strict<force_orientation<true>>("st_forcepolygoncw|st_forcerhr(geometry) -> geometry"),
    strict<force_orientation<false>>("st_forcepolygonccw(geometry) -> geometry"),
    strict<reversed>("st_reverse(geometry) -> geometry"),
    strict<curve_to_line>("st_curvetoline(geom geometry, tol float8 = 32, toltype int4 = 0, flags "
                          "int4 = 0) -> geometry"),
    strict<with_arcs>("st_linetocurve(geometry) -> geometry"),
    strict<collection_extract>("st_collectionextract(geometry; int4) -> geometry"),
    strict<homogenized>("st_collectionhomogenize(geometry) -> geometry"),
    strict<add_point>("st_addpoint(geom1 geometry, geom2 geometry; int4) -> geometry"),
    strict<remove_point>("st_removepoint(geometry, int4) -> geometry"),
    strict<set_point>("st_setpoint(geometry, int4, geometry) -> geometry"),
    strict<scroll>("st_scroll(geometry, geometry) -> geometry"),
    strict<segmentize>("st_segmentize(geometry, float8) -> geometry"),
    strict<snap_to_cells>("st_snaptogrid(geometry, float8; float8) -> geometry"),
    strict<snap_to_shifted_cells>(
        "st_snaptogrid(geometry, float8, float8, float8, float8) -> geometry"),
    strict<snap_all_ordinates>("st_snaptogrid(geom1 geometry, geom2 geometry, float8, float8, "
                               "float8, float8) -> geometry"),
};

}  // namespace

Geometry extracted(const Geometry& geometry, std::optional<int> dimension) {
    std::vector<Geometry> shapes = shapes_of(geometry);
    std::erase_if(shapes, [](const Geometry& shape) { return shape.kind > Kind::kPolygon; });
    if (!dimension && shapes.empty()) return geometry.like(Kind::kCollection);
    const Kind kind = dimension ? static_cast<Kind>(*dimension + 1)
                                : std::ranges::max(shapes, {}, &Geometry::kind).kind;
    std::erase_if(shapes, [&](const Geometry& shape) { return !shape.is(kind); });
    return geometry.with_parts(multi_kind(kind), std::move(shapes));
}

Geometry densified(Geometry geometry,
                   const std::function<double(const Position&, const Position&)>& count_of,
                   Position (*point_at)(const Position&, const Position&, double fraction)) {
    double total = 0;
    each_shape(geometry, [&](Geometry& shape) {
        if (shape.kind > Kind::kPolygon) return;
        each_sequence(shape, [&](Geometry& line) {
            Positions points;
            for (const Position& to : line.points) {
                const Position from = points.empty() ? to : points.back();
                const double count = count_of(from, to);
                check_point_count(total += count);
                for (double i = 1; i < count; ++i) points.push_back(point_at(from, to, i / count));
                if (points.empty() || to != from || line.points.size() == 2) points.push_back(to);
            }
            line.points = std::move(points);
        });
    });
    return geometry;
}

Geometry snapped(Geometry geometry, const Position& origin, const Position& cell) {
    if (geometry.is_empty() || cell == Position()) return geometry;
    Positions& points = geometry.points;
    for (Position& p : points)
        for (int axis = 0; axis < 4; ++axis)
            if (cell[axis] > 0)
                p[axis] =
                    std::rint((p[axis] - origin[axis]) / cell[axis]) * cell[axis] + origin[axis];
    if (geometry.is(Kind::kLineString))
        points.erase(std::unique(points.begin(), points.end()), points.end());
    if (geometry.is(Kind::kLineString) && points.size() < 2) points.clear();
    for (Geometry& part : geometry.parts) part = snapped(std::move(part), origin, cell);
    const auto has_collapsed = [&](const Geometry& part) {
        return part.point_count() < (geometry.has_members() ? 1u : 4u);
    };
    if (!geometry.is_multi() && geometry.dimension() == 2 && has_collapsed(geometry.parts[0]))
        geometry.parts.clear();
    std::erase_if(geometry.parts, has_collapsed);
    return geometry;
}

Definitions editors() {
    return kEditors;
}

}  // namespace aerolith::postgis
