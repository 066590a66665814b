// Areas, lengths, distances and angles in the plane and in space.
#include <numbers>

#include "common/stop_point.h"
#include "extensions/postgis/functions/shared.h"
#include "extensions/postgis/model/arcs.h"
#include "extensions/postgis/model/distance.h"
#include "extensions/postgis/model/vector3.h"

namespace aerolith::postgis {
namespace {

double area(const Geometry& geometry) {
    double total = 0;
    if (geometry.is(Kind::kCurvePolygon)) return area(linearized(geometry));
    for (const Geometry& part : geometry.parts) {
        if (geometry.is_multi())
            total += area(part);
        else if (geometry.dimension() == 2)
            total += std::fabs(signed_area(part.points)) * (&part == &geometry.parts[0] ? 1 : -1);
    }
    return total;
}

/// Returns the length of the curves, or of the rings of the surfaces.
template <int dimension, bool in_space>
double outline_length(const Geometry& geometry) {
    double total = 0;
    each_shape(geometry, [&](const Geometry& shape) {
        if (shape.dimension() != dimension) return;
        if (!in_space || !geometry.has_z) return void(total += curve_length(shape));
        const Geometry linear = linearized(shape);
        each_sequence(linear, [&](const Geometry& line) {
            double length = 0;
            for (std::size_t i = 1; i < line.points.size(); ++i)
                length += distance_xyz(line.points[i - 1], line.points[i]);
            total += length;
        });
    });
    return total;
}

enum class Measure { kShortest, kLongest, kShortest3d, kLongest3d };

/// A geometry without Z can be at any height, so the distance is then that in the plane.
template <Measure measure>
std::optional<Span> span_between(const Geometry& a, const Geometry& b) {
    const bool in_space = measure >= Measure::kShortest3d && a.has_z && b.has_z;
    if (measure == Measure::kLongest || measure == Measure::kLongest3d)
        return longest_span(a, b, in_space);
    return in_space ? shortest_span_3d(a, b) : shortest_span(a, b);
}

template <Measure measure>
OptionalReal span_length(const Geometry& a, const Geometry& b) {
    const std::optional<Span> span = span_between<measure>(a, b);
    return span ? OptionalReal(span->distance) : std::nullopt;
}

template <Measure measure, Kind kind>
OptionalGeometry span_shape(const Geometry& a, const Geometry& b) {
    std::optional<Span> span = span_between<measure>(a, b);
    if (!span) return std::nullopt;
    if (!a.has_z) span->from.z = span->to.z;
    if (!b.has_z) span->to.z = span->from.z;
    const Geometry model{.has_z = measure >= Measure::kShortest3d && (a.has_z || b.has_z),
                         .srid = a.srid};
    return kind == Kind::kPoint ? model.point(span->from) : model.line({span->from, span->to});
}

OptionalReal distance_in_all_axes(const Geometry& a, const Geometry& b) {
    const OptionalReal distance = span_length<Measure::kShortest3d>(a, b);
    if (!distance || !a.has_m || !b.has_m) return distance;
    if (!a.is(Kind::kPoint) || !b.is(Kind::kPoint))
        fail(not_supported("<<->> for lines and polygons with measures"));
    return std::hypot(*distance, a.points[0].m - b.points[0].m);
}

template <Measure measure>
bool is_within(Stored a, Stored b, double limit) {
    if (limit < 0) fail("the distance must not be negative");
    check_same_srid(a.srid(), b.srid());
    if (a.is_empty() || b.is_empty() || a.box().gap_to(b.box()) > limit) return false;
    const auto span = measure == Measure::kShortest ? shortest_span(a.decode(), b.decode(), limit)
                                                    : span_between<measure>(a.decode(), b.decode());
    return span && span->distance <= limit;
}

bool texts_are_within(const Geometry& a, const Geometry& b, double limit) {
    std::string one, other;
    Stored::encode(a, one);
    Stored::encode(b, other);
    return is_within<Measure::kShortest>(Stored(one), Stored(other), limit);
}

bool intersects_in_space(Stored a, Stored b) {
    return is_within<Measure::kShortest3d>(a, b, 0);
}

/// Returns the vertices, and divides each segment into equal parts of about `fraction` if that is positive.
Positions sample_positions(const Geometry& geometry, OptionalReal fraction) {
    if (fraction > 1) fail("the fraction must not exceed 1");
    const double parts = fraction > 0 ? std::round(1 / *fraction) : 1;
    check_point_count(static_cast<double>(geometry.point_count()) * parts);
    Positions samples;
    each_sequence(geometry, [&](const Geometry& line) {
        for (std::size_t i = 1; i < line.points.size(); ++i)
            for (double part = 0; part < parts; ++part)
                samples.push_back(between(line.points[i - 1], line.points[i], part / parts));
        if (line.last()) samples.push_back(*line.last());
    });
    return samples;
}

/// Returns the greatest distance from a sample of either geometry to the lines and rings of the other.
OptionalReal hausdorff_distance(Geometry a, Geometry b, OptionalReal fraction) {
    check_same_srid(a.srid, b.srid);
    if (a.is_empty() || b.is_empty()) return std::nullopt;
    a = linearized(std::move(a)), b = linearized(std::move(b));
    double greatest = 0;
    WorkCounter work;
    for (const Geometry* from : {&a, &b}) {
        for (const Position& p : sample_positions(*from, fraction)) {
            double least = HUGE_VAL;
            each_sequence(std::as_const(from == &a ? b : a), [&](const Geometry& line) {
                for (std::size_t i = 0; i < line.points.size() && least > greatest;
                     ++i, work.add(4)) {
                    const Position &start = line.points[i - (i > 0)], &end = line.points[i];
                    least = std::min(
                        least,
                        distance_xy(p, between(start, end, nearest_fraction(start, end, p))));
                }
            });
            greatest = std::max(greatest, least);
        }
    }
    return greatest;
}

/// Eiter and Mannila, "Computing discrete Frechet distance", 1994, with one row of the table.
OptionalReal frechet_distance(const Geometry& a, const Geometry& b, double fraction) {
    check_same_srid(a.srid, b.srid);
    if (a.is_empty() || b.is_empty()) return std::nullopt;
    const Positions others = sample_positions(linearized(b), fraction);
    std::vector<double> row(others.size() + 1, HUGE_VAL);
    row[0] = 0;
    for (WorkCounter work; const Position& p : sample_positions(linearized(a), fraction)) {
        double diagonal = std::exchange(row[0], HUGE_VAL);
        for (std::size_t i = 1; i < row.size(); ++i, work.add(4))
            diagonal = std::exchange(row[i], std::max(distance_xy(p, others[i - 1]),
                                                      std::min({diagonal, row[i - 1], row[i]})));
    }
    return row.back();
}

OptionalReal azimuth_between(const Position& from, const Position& to) {
    if (same_xy(from, to)) return std::nullopt;
    return std::fmod(
        2 * std::numbers::pi + std::numbers::pi / 2 - std::atan2(to.y - from.y, to.x - from.x),
        2 * std::numbers::pi);
}

OptionalReal azimuth(const Geometry& from, const Geometry& to) {
    check_same_srid(from.srid, to.srid);
    return azimuth_between(position_of_point(from), position_of_point(to));
}

OptionalReal clockwise_turn(OptionalReal from, OptionalReal to) {
    return from && to ? OptionalReal(*to - *from + (*to < *from ? 2 * std::numbers::pi : 0))
                      : std::nullopt;
}

OptionalReal angle_of_points(const Geometry& a, const Geometry& b, const Geometry& c,
                             const Geometry& d) {
    check_same_srid(a.srid, c.srid);
    return d.is_empty() ? clockwise_turn(azimuth(b, a), azimuth(b, c))
                        : clockwise_turn(azimuth(a, b), azimuth(c, d));
}

OptionalReal angle_of_lines(const Geometry& a, const Geometry& b) {
    check_same_srid(a.srid, b.srid);
    const auto direction = [](const Geometry& line) {
        return line.first() && !line.is_multi() && line.dimension() == 1
                   ? azimuth_between(*line.first(), *line.last())
                   : std::nullopt;
    };
    return clockwise_turn(direction(a), direction(b));
}

OptionalFlag is_inside_circle(const Geometry& point, double x, double y, double radius) {
    if (!point.is(Kind::kPoint) || point.is_empty()) return std::nullopt;
    return distance_xy(point.points[0], {x, y}) < radius;
}

/// Returns 0 without a crossing, -1 or 1 for one to the left or the right, and for several: -2 or 2 by the side on which
/// `crossing` ends, or -3 or 3 by the first crossing if it ends on the side on which it began.
std::int32_t crossing_direction(const Geometry& line, const Geometry& crossing) {
    check_same_srid(line.srid, crossing.srid);
    require_kind(line, Kind::kLineString, "the first argument");
    require_kind(crossing, Kind::kLineString, "the second argument");
    int count = 0, balance = 0, first = 0;
    WorkCounter work;
    for (std::size_t i = 1; i < crossing.points.size(); ++i) {
        // The first crossing is the nearest one on the first segment that has any.
        double nearest = count == 0 ? HUGE_VAL : -1;
        for (std::size_t j = 1; j < line.points.size(); ++j, work.add()) {
            const Position &p = line.points[j - 1], &q = line.points[j],
                           &from = crossing.points[i - 1], &to = crossing.points[i];
            // A segment includes its start, but not its end.
            const double ends = side_of(p, q, to), line_ends = side_of(from, to, q);
            if (ends == 0 || line_ends == 0 || side_of(p, q, from) * ends > 0 ||
                side_of(from, to, p) * line_ends > 0)
                continue;
            const int direction = ends > 0 ? -1 : 1;
            const double starts = side_of(p, q, from), fraction = starts / (starts - ends);
            if (fraction < nearest) nearest = fraction, first = direction;
            balance += direction;
            ++count;
        }
    }
    return count <= 1 ? first : balance == 0 ? 3 * first : std::abs(balance) == 1 ? 2 * balance : 0;
}

/// Weiszfeld's algorithm, with the step of Vardi and Zhang (2000) at a given point. M is the weight.
OptionalGeometry geometric_median(const Geometry& geometry, OptionalReal tolerance,
                                  OptionalInt max_iterations, OptionalFlag must_converge) {
    if (tolerance.value_or(0) < 0 || max_iterations.value_or(-1) < 0)
        fail("the tolerance and the number of iterations must not be negative");
    if (geometry.is(Kind::kPoint)) return geometry;
    require_kind(geometry, Kind::kMultiPoint);
    Positions points;
    each_position(geometry, [&](Position p) {
        if (!geometry.has_m) p.m = 1;
        if (p.m < 0) fail("a weight must not be negative");
        if (p.m > 0) points.push_back(p);
    });
    const Geometry model{Kind::kPoint, geometry.has_z, false, geometry.srid};
    if (points.empty()) return model;
    const Bounds bounds = *bounds_of(geometry);
    const double limit =
        tolerance.value_or(std::max(1e-8, 1e-10 * distance_xyz(bounds.low, bounds.high)));
    Vector3 median;
    double weights = 0;
    for (const Position& p : points) median = median + Vector3(p) * p.m, weights += p.m;
    median = median * (1 / weights);
    WorkCounter work;
    for (std::int32_t i = 0; i < *max_iterations; ++i, work.add(points.size() * 8)) {
        Vector3 pull;
        double stiffness = 0, weight_here = 0;
        for (const Position& p : points) {
            const double distance = (Vector3(p) - median).length();
            if (distance > 0)
                pull = pull + (Vector3(p) - median) * (p.m / distance), stiffness += p.m / distance;
            if (distance == 0) weight_here += p.m;
        }
        if (pull.length() <= weight_here) return model.point(median.position());
        const Vector3 step = pull * ((1 - weight_here / pull.length()) / stiffness);
        median = median + step;
        if (step.length() < limit) return model.point(median.position());
    }
    if (must_converge.value_or(false))
        fail("the median has not converged after {} iterations", *max_iterations);
    return model.point(median.position());
}

using enum Measure;

constexpr Definition kMeasures[] = {
    strict<area>("st_area($) -> float8", kWithText),
    strict<area>("st_area2d(geometry) -> float8"),
    strict<outline_length<1, false>>("st_length($) -> float8", kWithText),
    strict<outline_length<1, false>>("st_length2d(geometry) -> float8"),
    strict<outline_length<1, true>>("st_3dlength(geometry) -> float8"),
    strict<outline_length<2, false>>("st_perimeter|st_perimeter2d(geometry) -> float8"),
    strict<outline_length<2, true>>("st_3dperimeter(geometry) -> float8"),
    strict<span_length<kShortest>>("st_distance(geom1 $, geom2 $) -> float8", kWithText),
    operation<span_length<kShortest>>("geometry_distance_centroid(geometry, geometry) -> float8",
                                      "<->", "<->"),
    operation<distance_in_all_axes>("geometry_distance_centroid_nd(geometry, geometry) -> float8",
                                    "<<->>", "<<->>"),
    strict<span_length<kLongest>>("st_maxdistance(geom1 geometry, geom2 geometry) -> float8"),
    strict<span_length<kShortest3d>>("st_3ddistance(geom1 geometry, geom2 geometry) -> float8"),
    strict<span_length<kLongest3d>>("st_3dmaxdistance(geom1 geometry, geom2 geometry) -> float8"),
    strict<span_shape<kShortest, Kind::kPoint>>(
        "st_closestpoint(geom1 geometry, geom2 geometry) -> geometry"),
    strict<span_shape<kShortest, Kind::kLineString>>(
        "st_shortestline(geom1 geometry, geom2 geometry) -> geometry"),
    strict<span_shape<kLongest, Kind::kLineString>>(
        "st_longestline(geom1 geometry, geom2 geometry) -> geometry"),
    strict<span_shape<kShortest3d, Kind::kPoint>>(
        "st_3dclosestpoint(geom1 geometry, geom2 geometry) -> geometry"),
    strict<span_shape<kShortest3d, Kind::kLineString>>(
        "st_3dshortestline(geom1 geometry, geom2 geometry) -> geometry"),
    strict<span_shape<kLongest3d, Kind::kLineString>>(
        "st_3dlongestline(geom1 geometry, geom2 geometry) -> geometry"),
    strict<is_within<kShortest>>(
        "st_dwithin|_st_dwithin(geom1 geometry, geom2 geometry, float8) -> bool"),
    strict<texts_are_within>("st_dwithin(text, text, float8) -> bool"),
    strict<is_within<kLongest>>("st_dfullywithin(geom1 geometry, geom2 geometry, float8) -> bool"),
    strict<is_within<kShortest3d>>("st_3ddwithin(geom1 geometry, geom2 geometry, float8) -> bool"),
    strict<is_within<kLongest3d>>(
        "st_3ddfullywithin(geom1 geometry, geom2 geometry, float8) -> bool"),
    strict<intersects_in_space>("st_3dintersects(geom1 geometry, geom2 geometry) -> bool"),
    strict<hausdorff_distance>(
        "st_hausdorffdistance(geom1 geometry, geom2 geometry; float8) -> float8"),
    strict<frechet_distance>(
        "st_frechetdistance(geom1 geometry, geom2 geometry, float8 = -1) -> float8"),
    strict<azimuth>("st_azimuth(geom1 geometry, geom2 geometry) -> float8"),
    strict<angle_of_points>("st_angle(pt1 geometry, pt2 geometry, pt3 geometry, pt4 geometry = "
                            "'POINT EMPTY') -> float8"),
    strict<angle_of_lines>("st_angle(line1 geometry, line2 geometry) -> float8"),
    strict<is_inside_circle>("st_pointinsidecircle(geometry, float8, float8, float8) -> bool"),
    strict<crossing_direction>("st_linecrossingdirection(line1 geometry, line2 geometry) -> int4"),
    lenient<geometric_median>("st_geometricmedian(g geometry, tolerance float8 = NULL, max_iter "
                              "int4 = 10000, fail_if_not_converged bool = false) -> geometry"),
};

}  // namespace

Definitions measures() {
    return kMeasures;
}

}  // namespace aerolith::postgis
