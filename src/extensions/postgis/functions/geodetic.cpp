// The functions of the type geography. Lengths and areas on the spheroid come from the geodesic routines of PROJ (Karney,
// "Algorithms for geodesics", 2013). Nearest points and containment are found on the sphere.
#include <geodesic.h>

#include "common/stop_point.h"
#include "extensions/postgis/formats/formats.h"
#include "extensions/postgis/functions/shared.h"
#include "extensions/postgis/model/arcs.h"
#include "extensions/postgis/model/sphere.h"

namespace aerolith::postgis {
namespace {

Spheroid spheroid_of(const Geometry& geography, OptionalFlag uses_spheroid) {
    const ReferenceSystem* system = geography.srid != kWgs84 && geography.srid != 0
                                        ? find_built_in_system(geography.srid)
                                        : nullptr;
    const Spheroid spheroid = system && system->spheroid ? *system->spheroid : Spheroid();
    return uses_spheroid.value_or(true) ? spheroid : spheroid.sphere();
}

struct Geodesics : geod_geodesic {
    explicit Geodesics(const Spheroid& spheroid) {
        geod_init(this, spheroid.major_axis, spheroid.flattening);
    }

    double distance(const Position& from, const Position& to, double* azimuth = nullptr) const {
        double length = 0;
        geod_inverse(this, from.y, from.x, to.y, to.x, &length, azimuth, nullptr);
        return length;
    }
    double length(const Geometry& geometry) const {
        double total = 0;
        for (std::size_t i = 1; i < geometry.points.size(); ++i) {
            stop_point();
            total += std::hypot(distance(geometry.points[i - 1], geometry.points[i]),
                                geometry.points[i].z - geometry.points[i - 1].z);
        }
        for (const Geometry& part : geometry.parts) total += length(part);
        return total;
    }
    /// Is positive for a counterclockwise ring.
    double signed_area(const Positions& ring) const {
        geod_polygon polygon;
        geod_polygon_init(&polygon, 0);
        for (std::size_t i = 0; i + 1 < ring.size(); ++i)
            stop_point(), geod_polygon_addpoint(this, &polygon, ring[i].y, ring[i].x);
        double area = 0;
        geod_polygon_compute(this, &polygon, 0, 1, &area, nullptr);
        return area;
    }
};

double geodetic_area(const Geometry& geography, bool uses_spheroid) {
    const Geodesics geodesics(spheroid_of(geography, uses_spheroid));
    double total = 0;
    each_shape(geography, [&](const Geometry& shape) {
        for (const Geometry& ring : shape.parts)
            total +=
                std::fabs(geodesics.signed_area(ring.points)) * (&ring == &shape.parts[0] ? 1 : -1);
    });
    return total;
}

template <int dimension>
double geodetic_length(const Geometry& geography, bool uses_spheroid) {
    return Geodesics(spheroid_of(geography, uses_spheroid)).length(extracted(geography, dimension));
}

template <bool uses_z>
double length_on(Geometry geometry, const Spheroid& spheroid) {
    geometry.set_system(0, uses_z, false);
    return Geodesics(spheroid).length(linearized(std::move(geometry)));
}

OptionalReal distance_on(const Geometry& a, const Geometry& b, std::optional<Spheroid> given) {
    if (a.kind > Kind::kCollection || b.kind > Kind::kCollection)
        fail_kind(a.kind > Kind::kCollection ? a : b);
    const std::optional<Span> span = shortest_spherical_span(a, b);
    if (!span) return std::nullopt;
    const Spheroid spheroid = given.value_or(spheroid_of(a, true));
    return spheroid.flattening == 0 ? span->distance * spheroid.major_axis
                                    : Geodesics(spheroid).distance(span->from, span->to);
}

/// Rounds to 10 nanometres, below which the result is noise.
OptionalReal geodetic_distance(const Geometry& a, const Geometry& b, OptionalFlag uses_spheroid) {
    const OptionalReal distance = distance_on(a, b, spheroid_of(a, uses_spheroid));
    return distance ? OptionalReal(std::round(*distance * 1e8) / 1e8) : std::nullopt;
}

OptionalReal spherical_distance(const Geometry& a, const Geometry& b) {
    return distance_on(a, b, spheroid_of(a, false));
}

OptionalReal distance_sphere(Geometry a, Geometry b, OptionalReal radius) {
    return radius
               ? distance_on(a, b, Spheroid{*radius, 0})
               : geodetic_distance(to_geography(std::move(a)), to_geography(std::move(b)), false);
}

bool is_geodetically_within(const Geometry& a, const Geometry& b, double limit,
                            OptionalFlag uses_spheroid) {
    return geodetic_distance(a, b, uses_spheroid).value_or(NAN) <= limit;
}

bool intersects_on_sphere(const Geometry& a, const Geometry& b) {
    return is_geodetically_within(a, b, 0, false);
}
bool is_covered_on_sphere(const Geometry& a, const Geometry& b) {
    return covers_on_sphere(b, a);
}

bool geocentric_boxes_overlap(const Geometry& a, const Geometry& b) {
    const std::optional<Bounds> one = geocentric_bounds(a), other = geocentric_bounds(b);
    return one && other && one->rounded().overlaps(other->rounded(), 3);
}

OptionalReal geodetic_azimuth(const Geometry& from, const Geometry& to) {
    check_same_srid(from.srid, to.srid);
    double degrees = 0;
    if (Geodesics(spheroid_of(from, true))
            .distance(position_of_point(from), position_of_point(to), &degrees) == 0)
        return std::nullopt;
    return (degrees < 0 ? degrees + 360 : degrees) * kRadiansPerDegree;
}

Geometry project(const Geometry& from, double distance, OptionalReal azimuth) {
    Position at = position_of_point(from);
    const Geodesics geodesics(spheroid_of(from, true));
    if (!(std::fabs(distance) <= std::numbers::pi * geodesics.a))
        fail("the distance must not exceed half the circumference");
    if (distance != 0)
        geod_direct(&geodesics, at.y, at.x, azimuth.value_or(0) / kRadiansPerDegree, distance,
                    &at.y, &at.x, nullptr);
    return to_geography(Geometry{.srid = from.srid}.point(at));
}

Position along_great_circle(const Position& from, const Position& to, double fraction) {
    const Vector3 a = direction_of(from), b = direction_of(to);
    const double angle = angle_between(a, b);
    const Position at = position_of(a * std::sin((1 - fraction) * angle) +
                                    b * std::sin(fraction * angle)),
                   linear = between(from, to, fraction);
    return {at.x, at.y, linear.z, linear.m};
}

/// Halves each edge until its parts are short enough.
Geometry geodetic_segmentize(Geometry geography, double max_length) {
    if (!(max_length > 0)) fail("the maximum length must be positive");
    const double max_angle = max_length / spheroid_of(geography, false).major_axis;
    return densified(
        std::move(geography),
        [&](const Position& a, const Position& b) {
            return std::exp2(
                std::ceil(std::log2(angle_between(direction_of(a), direction_of(b)) / max_angle)));
        },
        along_great_circle);
}

/// Returns the sum of the centers of a line's edges, weighted by their lengths.
Vector3 moment_of_line(const Positions& line, const Geodesics& geodesics) {
    Vector3 moment;
    for (std::size_t i = 1; i < line.size(); ++i, stop_point())
        moment = moment + (direction_of(line[i - 1]) + direction_of(line[i])) *
                              geodesics.distance(line[i - 1], line[i]);
    return moment;
}

/// Returns the sum of the centers of a fan of triangles, weighted by their areas. The areas have signs, so that the parts
/// of triangles outside a concave ring cancel.
Vector3 moment_of_ring(const Positions& ring, const Geodesics& geodesics) {
    Vector3 moment;
    double total = 0;
    for (std::size_t i = 2; i + 1 < ring.size(); ++i) {
        const double area = geodesics.signed_area({ring[0], ring[i - 1], ring[i], ring[0]});
        const Vector3 center =
            direction_of(ring[0]) + direction_of(ring[i - 1]) + direction_of(ring[i]);
        moment = moment + center.unit() * area;
        total += area;
    }
    return moment * (total < 0 ? -1 : 1);
}

/// Returns the direction of the center of mass of the shapes with the highest dimension.
Geometry geodetic_centroid(const Geometry& geography, bool uses_spheroid) {
    if (geography.is(Kind::kPoint) && !geography.is_empty()) return geography;
    const Geometry model{Kind::kPoint, false, false, geography.srid};
    if (geography.is_empty()) return model.like(Kind::kCollection);
    const Geodesics geodesics(spheroid_of(geography, uses_spheroid));
    Vector3 sum;
    for (const Geometry& shape : extracted(geography, {}).parts) {
        sum = sum + (shape.is(Kind::kPoint) ? direction_of(shape.points[0])
                                            : moment_of_line(shape.points, geodesics));
        for (const Geometry& ring : shape.parts)
            sum =
                sum + moment_of_ring(ring.points, geodesics) * (&ring == &shape.parts[0] ? 1 : -1);
    }
    return model.point(geography.point_count() > 1 && sum.length() > 0 ? position_of(sum)
                                                                       : *geography.first());
}

/// Returns a projection with little distortion over the shapes: polar, UTM or azimuthal, or else Mercator.
std::string best_projection(const Geometry& shapes) {
    const Bounds box = *geocentric_bounds(shapes);
    const Position center = position_of(between(box.low, box.high, 0.5));
    double width = 0, height = 0;  // in degrees
    each_position(shapes, [&](const Position& p) {
        width = std::max(width, 2 * std::fabs(std::remainder(p.x - center.x, 360)));
        height = std::max(height, 2 * std::fabs(p.y - center.y));
    });
    if (std::fabs(center.y) > 70 && height < 45)
        return fmt::format("+proj=laea +lat_0={} +lon_0=0 +ellps=WGS84", center.y > 0 ? 90 : -90);
    if (width < 6)
        return fmt::format("+proj=utm +zone={} +ellps=WGS84{}",
                           std::min(std::floor((center.x + 180) / 6), 59.0) + 1,
                           center.y < 0 ? " +south" : "");
    // Fixed centers keep the number of transformations small.
    const double latitude = std::floor(center.y / 30) * 30 + 15,
                 zone = std::fabs(latitude) < 30   ? 30
                        : std::fabs(latitude) < 60 ? 45
                                                   : 90;
    if (height < 25 && width < zone)
        return fmt::format("+proj=laea +lat_0={} +lon_0={} +ellps=WGS84", latitude,
                           std::floor(center.x / zone) * zone + zone / 2);
    return "+proj=merc +ellps=WGS84";
}

/// Computes `operation` in the plane. It receives the projected `shapes`.
Geometry in_best_projection(
    Geometry shapes, const std::function<Geometry(const std::vector<Geometry>&)>& operation) {
    if (shapes.is_empty()) return operation(shapes.parts);
    const std::string plane = best_projection(shapes), globe = built_in_definition(shapes.srid);
    transform(shapes, globe, plane);
    Geometry result = operation(shapes.parts);
    transform(result, plane, globe);
    return to_geography(std::move(result));
}

Geometry geodetic_buffer(Geos& geos, const Geometry& geography, double radius,
                         OptionalText options) {
    return in_best_projection(
        geography.with_parts(Kind::kCollection, {geography}),
        [&](const auto& flat) { return buffer(geos, flat[0], radius, options); });
}

Geometry geodetic_buffer_with_segments(Geos& geos, const Geometry& geography, double radius,
                                       std::int32_t segments) {
    return geodetic_buffer(geos, geography, radius, fmt::format("quad_segs={}", segments));
}

Geometry geodetic_intersection(Geos& geos, const Geometry& a, const Geometry& b) {
    return in_best_projection(
        common_system(a, b).with_parts(Kind::kCollection, {a, b}),
        [&](const auto& flat) { return intersection(geos, flat[0], flat[1], {}); });
}

Geometry set_geography_srid(Geometry geography, std::int32_t srid) {
    geography.srid = clamped_srid(srid);
    return to_geography(std::move(geography));
}

constexpr Definition kGeodetic[] = {
    strict<geodetic_area>("st_area(geog geography, use_spheroid bool = true) -> float8"),
    strict<geodetic_length<1>>("st_length(geog geography, use_spheroid bool = true) -> float8"),
    strict<geodetic_length<2>>("st_perimeter(geog geography, use_spheroid bool = true) -> float8"),
    strict<length_on<true>>("st_lengthspheroid(geometry, spheroid) -> float8"),
    strict<length_on<false>>("st_length2dspheroid(geometry, spheroid) -> float8"),
    strict<geodetic_distance>(
        "st_distance(geog1 geography, geog2 geography, use_spheroid bool = true) -> float8"),
    strict<distance_on>("st_distancespheroid(geom1 geometry, geom2 geometry; spheroid) -> float8"),
    strict<distance_sphere>(
        "st_distancesphere(geom1 geometry, geom2 geometry; radius float8) -> float8"),
    operation<spherical_distance>("geography_distance_knn(geography, geography) -> float8", "<->",
                                  "<->"),
    operation<geocentric_boxes_overlap>("geography_overlaps(geography, geography) -> bool", "&&",
                                        "&&"),
    strict<is_geodetically_within>("st_dwithin(geog1 geography, geog2 geography, tolerance float8, "
                                   "use_spheroid bool = true) -> bool"),
    strict<intersects_on_sphere>("st_intersects(geog1 geography, geog2 geography) -> bool"),
    strict<covers_on_sphere>("st_covers(geog1 geography, geog2 geography) -> bool"),
    strict<is_covered_on_sphere>("st_coveredby(geog1 geography, geog2 geography) -> bool"),
    strict<geodetic_azimuth>("st_azimuth(geog1 geography, geog2 geography) -> float8"),
    lenient<project>("st_project(geog geography, distance float8, azimuth float8) -> geography"),
    strict<geodetic_segmentize>(
        "st_segmentize(geog geography, max_segment_length float8) -> geography"),
    strict<geodetic_centroid>("st_centroid(geography, use_spheroid bool = true) -> geography"),
    strict<geodetic_buffer>("st_buffer(geography, float8; text) -> geography"),
    strict<geodetic_buffer_with_segments>("st_buffer(geography, float8, int4) -> geography"),
    strict<geodetic_intersection>("st_intersection(geography, geography) -> geography"),
    strict<set_geography_srid>("st_setsrid(geog geography, srid int4) -> geography"),
};

}  // namespace

void check_geography_srid(std::int32_t srid) {
    if (srid == kWgs84) return;
    const ReferenceSystem* system = find_built_in_system(srid);
    if (system && !system->spheroid)
        fail_parameter(
            "SRID {} does not use degrees of longitude and latitude, which geography requires",
            srid);
    if (!system) fail("SRID {} is not a built-in system of longitudes and latitudes", srid);
    if (system->spheroid->major_axis * std::pow(1 - system->spheroid->flattening, 2) <
        kMinEarthRadius)
        fail(not_supported("geography on a body that is smaller than the Earth"));
}

Geometry to_geography(Geometry geometry) {
    if (geometry.srid == 0) geometry.srid = kWgs84;
    check_geography_srid(geometry.srid);
    each_shape(geometry, [](const Geometry& shape) {
        if (shape.kind > Kind::kPolygon)
            fail_parameter("geography cannot represent a {}", name_of(shape.kind));
    });
    if (geometry.kind > Kind::kCollection)
        fail_parameter("geography cannot represent a {}", name_of(geometry.kind));
    each_sequence(geometry, [](Geometry& sequence) {
        Positions& points = sequence.points;
        for (std::size_t i = 0; i < points.size(); ++i) {
            if (!std::isfinite(points[i].x) || !std::isfinite(points[i].y))
                fail_parameter("a longitude or latitude is NaN or infinite");
            wrap_degrees(points[i]);
            if (i > 0 && points[i].y == -points[i - 1].y &&
                (std::fabs(points[i].y) == 90 || std::fabs(points[i].x - points[i - 1].x) == 180))
                fail(Error(SqlState::kInternalError,
                           "an edge between antipodal points has no defined course")
                         .hint("Add a point between them."));
        }
    });
    return geometry;
}

Definitions geodetic() {
    return kGeodetic;
}

}  // namespace aerolith::postgis
