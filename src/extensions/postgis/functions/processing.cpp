// Buffers, hulls, triangulations and other derived geometries, computed by GEOS.
#include <numbers>
#include <random>

#include "extensions/postgis/formats/formats.h"
#include "extensions/postgis/functions/shared.h"
#include "extensions/postgis/model/arcs.h"
#include "types/type_parts.h"

namespace aerolith::postgis {
namespace {

/// Calls a function of GEOS, except for an empty geometry, which it returns.
template <auto function, class... Args>
Geometry derived(Geos& geos, Geometry geometry, Args... arguments) {
    return geometry.is_empty() ? geometry : geos.apply(function, geometry, arguments...);
}

/// Like derived(), but returns an empty geometry of `kind` for an empty one.
template <auto function, Kind kind>
Geometry derived_as(Geos& geos, const Geometry& geometry) {
    return geometry.is_empty() ? geometry.like(kind) : geos.apply(function, geometry);
}

template <auto function, Kind kind>
Geometry derived_in_plane(Geos& geos, Geometry geometry) {
    geometry.set_system(geometry.srid, false, false);
    return derived_as<function, kind>(geos, geometry);
}

/// The algorithms of GEOS that triangulate or follow rings rely on valid polygons, without checking them.
const Geometry& if_valid(Geos& geos, const Geometry& geometry) {
    if (!geos.call(GEOSisValid_r, geos.shape_of(geometry)))
        fail(Error(SqlState::kInternalError, "this function needs a valid geometry")
                 .hint("Repair it with ST_MakeValid()."));
    return geometry;
}

Geometry triangulate(Geos& geos, const Geometry& geometry) {
    return derived_as<GEOSConstrainedDelaunayTriangulation_r, Kind::kCollection>(
        geos, if_valid(geos, geometry));
}

struct BufferStyle {
    explicit BufferStyle(OptionalText options) {
        each_option(options.value_or(""), [&](std::string_view key, std::string_view value) {
            const auto choose =
                [&](int& chosen, std::initializer_list<std::pair<std::string_view, int>> choices) {
                    const auto found =
                        std::ranges::find(choices, value, &std::pair<std::string_view, int>::first);
                    if (found != choices.end()) chosen = found->second;
                    return found != choices.end();
                };
            if (key == "endcap")
                return choose(cap, {{"round", GEOSBUF_CAP_ROUND},
                                    {"flat", GEOSBUF_CAP_FLAT},
                                    {"butt", GEOSBUF_CAP_FLAT},
                                    {"square", GEOSBUF_CAP_SQUARE}});
            if (key == "join")
                return choose(join, {{"round", GEOSBUF_JOIN_ROUND},
                                     {"mitre", GEOSBUF_JOIN_MITRE},
                                     {"miter", GEOSBUF_JOIN_MITRE},
                                     {"bevel", GEOSBUF_JOIN_BEVEL}});
            if (key == "side") return choose(side, {{"both", 0}, {"left", 1}, {"right", -1}});
            const double number = take_number(value).value_or(NAN);
            if (!std::isfinite(number)) return false;
            if (key == "quad_segs")
                return check_point_count(4 * std::fabs(number)),
                       segments = static_cast<int>(number), true;
            mitre_limit = number;
            return key == "mitre_limit" || key == "miter_limit";
        });
    }

    int segments = 8, cap = GEOSBUF_CAP_ROUND, join = GEOSBUF_JOIN_ROUND;
    int side = 0;  ///< the sign of the distance for a buffer on one side
    double mitre_limit = 5;
};

Geometry buffer_with_segments(Geos& geos, const Geometry& geometry, double radius,
                              std::int32_t segments) {
    return buffer(geos, geometry, radius, fmt::format("quad_segs={}", segments));
}

Geometry concave_hull(Geos& geos, const Geometry& geometry, double ratio, bool allows_holes) {
    if (geometry.is_empty()) return geometry;
    if (!(ratio >= 0 && ratio <= 1)) fail("the ratio must be from 0 to 1");
    if (geometry.is(Kind::kPolygon) || geometry.is(Kind::kMultiPolygon))
        return geos.apply(GEOSConcaveHullOfPolygons_r, if_valid(geos, geometry), ratio, 0u,
                          unsigned{allows_holes});
    return geos.apply(GEOSConcaveHull_r, geometry, ratio, unsigned{allows_holes});
}

Geometry polygon_hull(Geos& geos, const Geometry& geometry, double fraction, bool is_outer) {
    return derived<GEOSPolygonHullSimplify_r>(geos, if_valid(geos, geometry), unsigned{is_outer},
                                              fraction);
}

Geometry merge_lines(Geos& geos, Geometry geometry, OptionalFlag is_directed) {
    return geometry.is_empty()
               ? geometry
               : geos.apply(is_directed.value_or(false) ? GEOSLineMergeDirected_r : GEOSLineMerge_r,
                            geometry);
}

OptionalGeometry build_area(Geos& geos, const Geometry& geometry) {
    const Geometry area = derived_as<GEOSBuildArea_r, Kind::kPolygon>(geos, geometry);
    return area.is(Kind::kCollection) && area.is_empty() ? std::nullopt : OptionalGeometry(area);
}

template <bool is_multi>
OptionalGeometry area_from_text(Geos& geos, std::string_view text, std::int32_t srid) {
    Geometry lines = read_wkt(text);
    require_kind(lines, Kind::kMultiLineString, "the text");
    lines.srid = clamped_srid(srid);
    const OptionalGeometry area = build_area(geos, lines);
    if (area && !is_multi) require_kind(*area, Kind::kPolygon, "the area");
    return area && is_multi ? extracted(*area, 2) : area;
}

Geometry normalize(Geos& geos, const Geometry& geometry) {
    const Geos::Shape shape = geos.shape_of(geometry);
    geos.call(GEOSNormalize_r, shape);
    return geos.geometry_of(shape.get(), geometry);
}

Geometry reduce_precision(Geos& geos, const Geometry& geometry, double grid) {
    return derived<GEOSGeom_setPrecision_r>(geos, geometry, grid, 0);
}

Geometry shared_paths(Geos& geos, const Geometry& a, const Geometry& b) {
    return geos.geometry_of(geos.make(GEOSSharedPaths_r, geos.shape_of(a), geos.shape_of(b)).get(),
                            common_system(a, b));
}

Geometry snap_to(Geos& geos, const Geometry& a, const Geometry& b, double tolerance) {
    // GEOS compares all pairs of vertices, in a loop that cannot be cancelled.
    if (a.point_count() * b.point_count() > 1 << 27)
        fail(Error(SqlState::kProgramLimitExceeded,
                   "the geometries have too many points to be snapped to each other")
                 .hint("Divide them with ST_Subdivide()."));
    return geos.geometry_of(
        geos.make(GEOSSnap_r, geos.shape_of(a), geos.shape_of(b), tolerance).get(),
        common_system(a, b));
}

Geometry delaunay(Geos& geos, const Geometry& geometry, double tolerance, std::int32_t flags) {
    enum { kPolygons, kEdges, kTin };
    if (flags < kPolygons || flags > kTin) fail("the flags must be 0, 1 or 2");
    Geometry result =
        geos.apply(GEOSDelaunayTriangulation_r, geometry, tolerance, int{flags == kEdges});
    if (flags != kTin) return result;
    result.kind = Kind::kTin;
    for (Geometry& part : result.parts) part.kind = Kind::kTriangle;
    return result;
}

template <bool only_edges>
OptionalGeometry voronoi(Geos& geos, const Geometry& sites, OptionalReal tolerance,
                         OptionalGeometry extent) {
    if (!(tolerance.value_or(-1) >= 0)) fail("the tolerance must be a number that is not negative");
    Geometry points{Kind::kMultiPoint, false, false, sites.srid};
    each_position(
        sites, [&](const Position& position) { points.parts.push_back(points.point(position)); });
    if (points.parts.size() < 2) return points.like(Kind::kCollection);
    return geos.apply(GEOSVoronoiDiagram_r, points,
                      extent && !extent->is_empty() ? geos.shape_of(*extent) : Geos::Shape(),
                      *tolerance, int{only_edges});
}

Value real_value(double number) {
    return Value::of<double>({type_oid::kFloat8}, number);
}

/// Returns the center and the radius.
std::pair<Geometry, double> enclosing_circle(Geos& geos, const Geometry& geometry) {
    const Geometry model{Kind::kPoint, false, false, geometry.srid};
    if (geometry.is_empty()) return {model, 0};
    double radius = 0;
    GEOSGeometry* center = nullptr;
    geos.make(GEOSMinimumBoundingCircle_r, geos.shape_of(geometry), &radius, &center);
    const Geos::Shape owned = geos.own(center);
    return {radius > 0 ? geos.geometry_of(center, model) : model.point(*geometry.first()), radius};
}

Fields bounding_radius(Call& call, const Geometry& geometry) {
    const auto [center, radius] = enclosing_circle(call.geos(), geometry);
    return {{"center", call.value_of(center)}, {"radius", real_value(radius)}};
}

/// Returns a polygon whose edges touch the circle from the outside.
Geometry bounding_circle(Geos& geos, const Geometry& geometry, std::int32_t segments_per_quadrant) {
    const auto [center, radius] = enclosing_circle(geos, geometry);
    if (radius == 0) return center;
    if (segments_per_quadrant < 1) fail("the number of segments must be positive");
    check_point_count(4.0 * segments_per_quadrant);
    const double step = std::numbers::pi / 2 / segments_per_quadrant,
                 reach = radius / std::cos(step / 2);
    Positions ring;
    for (int i = 0; i < 4 * segments_per_quadrant; ++i)
        ring.push_back({center.points[0].x + reach * std::sin(i * step),
                        center.points[0].y + reach * std::cos(i * step)});
    ring.push_back(ring[0]);
    return center.polygon(std::move(ring));
}

Fields inscribed_circle(Call& call, const Geometry& geometry) {
    Geos& geos = call.geos();
    Geometry center{Kind::kPoint, false, false, geometry.srid}, nearest = center;
    double radius = 0;
    if (const std::optional<Bounds> box = bounds_of(geometry)) {
        const double tolerance =
            std::max(box->high.x - box->low.x, box->high.y - box->low.y) / 1000;
        const bool is_area = geometry.is(Kind::kPolygon) || geometry.is(Kind::kMultiPolygon);
        const bool has_size =
            tolerance > 1 / Geos::kMaxMagnitude &&
            (!is_area ||
             geos.call(GEOSisEmpty_r, geos.make(GEOSGetCentroid_r, geos.shape_of(geometry))) == 0);
        const Geometry line =
            !has_size ? center.line({box->low, box->low})
            : is_area ? geos.apply(GEOSMaximumInscribedCircle_r, geometry, tolerance)
                      : geos.apply(GEOSLargestEmptyCircle_r, geometry, nullptr, tolerance);
        if (line.first())
            center.points = {*line.first()}, nearest.points = {*line.last()},
            radius = length_xy(line.points);
    }
    return {{"center", call.value_of(center)},
            {"nearest", call.value_of(nearest)},
            {"radius", real_value(radius)}};
}

double minimum_clearance(Geos& geos, const Geometry& geometry) {
    double clearance = 0;
    geos.call(GEOSMinimumClearance_r, geos.shape_of(geometry), &clearance);
    return clearance;
}

/// Picks triangles of the area by their size, and uniform points in them.
OptionalGeometry generate_points(Call& call, const Geometry& area, std::int32_t count,
                                 OptionalInt seed) {
    if (seed && *seed < 1) fail("the seed must be positive");
    if (!area.is(Kind::kPolygon) && !area.is(Kind::kMultiPolygon)) fail_kind(area);
    if (count <= 0 || area.is_empty()) return std::nullopt;
    check_point_count(count);
    const Geometry triangles =
        triangulate(call.geos(), extracted(make_valid(call.geos(), area, {}), 2));
    std::vector<double> totals;
    for (const Geometry& triangle : triangles.parts)
        totals.push_back((totals.empty() ? 0 : totals.back()) +
                         std::fabs(signed_area(triangle.parts.at(0).points)));
    if (totals.empty()) fail("the polygon has no area");
    std::mt19937_64 generator(
        static_cast<std::uint64_t>(seed ? *seed : call.context.random() * 0x1p52));
    const auto uniform = [&] { return static_cast<double>(generator() >> 11) * 0x1p-53; };
    Geometry points{Kind::kMultiPoint, false, false, area.srid};
    while (std::ssize(points.parts) < count) {
        const auto chosen =
            std::lower_bound(totals.begin(), totals.end() - 1, uniform() * totals.back()) -
            totals.begin();
        const Positions& corners =
            triangles.parts[static_cast<std::size_t>(chosen)].parts[0].points;
        const Position opposite = between(corners[1], corners[2], uniform());
        points.parts.push_back(points.point(between(corners[0], opposite, std::sqrt(uniform()))));
    }
    return points;
}

/// Makes a geometry representable in GEOS: removes positions that are not finite, and closes and fills up rings.
void repair_structure(Geometry& geometry) {
    std::erase_if(geometry.points,
                  [](const Position& p) { return !std::isfinite(p.x) || !std::isfinite(p.y); });
    for (Geometry& part : geometry.parts) {
        repair_structure(part);
        if (geometry.has_members() || part.is_empty()) continue;
        while (part.points.size() < 4 || !is_closed(part, false))
            part.points.push_back(part.points[0]);
    }
}

constexpr Definition kProcessing[] = {
    strict<buffer>("st_buffer(geom geometry, radius float8, options text = '') -> geometry"),
    strict<buffer_with_segments>("st_buffer(geom $, radius float8, quadsegs int4) -> geometry",
                                 kWithText),
    strict<buffer>("st_buffer(text, float8; text) -> geometry"),
    strict<offset_curve>(
        "st_offsetcurve(line geometry, distance float8, params text = '') -> geometry"),
    strict<derived_as<GEOSGetCentroid_r, Kind::kPoint>>("st_centroid($) -> geometry", kWithText),
    strict<derived_as<GEOSPointOnSurface_r, Kind::kPoint>>(
        "st_pointonsurface(geometry) -> geometry"),
    strict<derived<GEOSConvexHull_r>>("st_convexhull(geometry) -> geometry"),
    strict<concave_hull>("st_concavehull(param_geom geometry, param_pctconvex float8, "
                         "param_allow_holes bool = false) -> geometry"),
    strict<polygon_hull>("st_simplifypolygonhull(geom geometry, vertex_fraction float8, is_outer "
                         "bool = true) -> geometry"),
    strict<derived_in_plane<GEOSMinimumRotatedRectangle_r, Kind::kPolygon>>(
        "st_orientedenvelope(geometry) -> geometry"),
    strict<derived<GEOSTopologyPreserveSimplify_r, double>>(
        "st_simplifypreservetopology(geometry, float8) -> geometry"),
    strict<derived_in_plane<GEOSMinimumClearanceLine_r, Kind::kLineString>>(
        "st_minimumclearanceline(geometry) -> geometry"),
    strict<minimum_clearance>("st_minimumclearance(geometry) -> float8"),
    strict<merge_lines>("st_linemerge(geometry; bool) -> geometry"),
    strict<build_area>("st_buildarea(geometry) -> geometry"),
    strict<area_from_text<false>>("st_bdpolyfromtext(text, int4) -> geometry"),
    strict<area_from_text<true>>("st_bdmpolyfromtext(text, int4) -> geometry"),
    strict<polygonize>("st_polygonize(geometry[]) -> geometry"),
    strict<normalize>("st_normalize(geom geometry) -> geometry"),
    strict<reduce_precision>("st_reduceprecision(geom geometry, gridsize float8) -> geometry"),
    strict<shared_paths>("st_sharedpaths(geom1 geometry, geom2 geometry) -> geometry"),
    strict<snap_to>("st_snap(geom1 geometry, geom2 geometry, float8) -> geometry"),
    strict<delaunay>(
        "st_delaunaytriangles(g1 geometry, tolerance float8 = 0.0, flags int4 = 0) -> geometry"),
    strict<triangulate>("st_triangulatepolygon(g1 geometry) -> geometry"),
    lenient<voronoi<false>>("st_voronoipolygons(g1 geometry, tolerance float8 = 0.0, extend_to "
                            "geometry = NULL) -> geometry"),
    lenient<voronoi<true>>("st_voronoilines(g1 geometry, tolerance float8 = 0.0, extend_to "
                           "geometry = NULL) -> geometry"),
    strict<bounding_radius>(
        "st_minimumboundingradius(geometry, OUT center geometry, OUT radius float8) -> record"),
    strict<bounding_circle>(
        "st_minimumboundingcircle(inputgeom geometry, segs_per_quarter int4 = 48) -> geometry"),
    strict<inscribed_circle>("st_maximuminscribedcircle(geometry, OUT center geometry, OUT nearest "
                             "geometry, OUT radius float8) -> record"),
    strict<generate_points>("st_generatepoints(area geometry, npoints int4) -> geometry")
        .with(NativeFunction::kVolatile),
    strict<generate_points>(
        "st_generatepoints(area geometry, npoints int4, seed int4) -> geometry"),
    strict<make_valid>("st_makevalid(geom geometry; params text) -> geometry"),
};

}  // namespace

void each_option(std::string_view options,
                 const std::function<bool(std::string_view key, std::string_view value)>& apply) {
    const std::string lower = with_ascii_lower(options);
    for (std::string_view rest = trim_spaces(lower); !rest.empty();) {
        const std::string_view option = rest.substr(0, rest.find(' '));
        const std::size_t equals = option.find('=');
        if (equals == option.npos || !apply(option.substr(0, equals), option.substr(equals + 1)))
            fail("invalid option \"{}\"", option);
        rest = trim_spaces(rest.substr(option.size()));
    }
}

Geometry buffer(Geos& geos, const Geometry& geometry, double radius, OptionalText options) {
    const BufferStyle style(options);
    if (geometry.is_empty()) return Geometry{Kind::kPolygon, false, false, geometry.srid};

    const auto parameters = geos.make<GEOSBufferParams_destroy_r>(GEOSBufferParams_create_r);
    geos.call(GEOSBufferParams_setQuadrantSegments_r, parameters, style.segments);
    geos.call(GEOSBufferParams_setEndCapStyle_r, parameters, style.cap);
    geos.call(GEOSBufferParams_setJoinStyle_r, parameters, style.join);
    geos.call(GEOSBufferParams_setMitreLimit_r, parameters, style.mitre_limit);
    geos.call(GEOSBufferParams_setSingleSided_r, parameters, int{style.side != 0});
    return geos.apply(GEOSBufferWithParams_r, geometry, parameters,
                      style.side < 0 ? -radius : radius);
}

Geometry offset_curve(Geos& geos, const Geometry& geometry, double distance, OptionalText options) {
    const BufferStyle style(options);
    if (distance == 0 || geometry.is_empty()) return geometry;
    std::vector<Geometry> curves;
    for (const Geometry& line : shapes_of(geometry)) {
        require_kind(line, Kind::kLineString);
        std::ranges::move(shapes_of(derived<GEOSOffsetCurve_r>(geos, line, distance, style.segments,
                                                               style.join, style.mitre_limit)),
                          std::back_inserter(curves));
    }
    const Geometry model{Kind::kLineString, false, false, geometry.srid};
    return curves.empty() ? model : simplest(model, std::move(curves));
}

Geometry make_valid(Geos& geos, Geometry geometry, OptionalText options) {
    if (geometry.kind > Kind::kCollection) fail_kind(geometry);
    const auto parameters = geos.make<GEOSMakeValidParams_destroy_r>(GEOSMakeValidParams_create_r);
    each_option(options.value_or(""), [&](std::string_view key, std::string_view value) {
        if (key == "method" && (value == "linework" || value == "structure"))
            return geos.call(GEOSMakeValidParams_setMethod_r, parameters,
                             value == "linework" ? GEOS_MAKE_VALID_LINEWORK
                                                 : GEOS_MAKE_VALID_STRUCTURE) != 0;
        return key == "keepcollapsed" && (value == "true" || value == "false") &&
               geos.call(GEOSMakeValidParams_setKeepCollapsed_r, parameters, int{value == "true"});
    });
    repair_structure(geometry);
    if (geometry.is_empty()) return geometry;
    Geometry valid = geos.apply(GEOSMakeValidWithParams_r, geometry, parameters);
    return geometry.is_multi() && !valid.is_multi() ? collected(valid, {valid}) : valid;
}

OptionalGeometry polygonize(Geos& geos, std::vector<Geometry> geometries) {
    if (geometries.empty()) return std::nullopt;
    Geometry all{.srid = geometries[0].srid};
    for (const Geometry& geometry : geometries) all = common_system(all, geometry);
    all.parts = std::move(geometries);
    const Geos::Shape lines = geos.shape_of(all);
    const GEOSGeometry* const inputs[] = {lines.get()};
    return geos.geometry_of(geos.make(GEOSPolygonize_r, inputs, 1u).get(), all);
}

Definitions processing() {
    return kProcessing;
}

}  // namespace aerolith::postgis
