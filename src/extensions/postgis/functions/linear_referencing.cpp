// Locations along a line, by fraction or by measure, and trajectories.
#include "extensions/postgis/functions/shared.h"
#include "extensions/postgis/model/vector3.h"

namespace aerolith::postgis {
namespace {

using Metric = double (*)(const Position&, const Position&);

/// Returns the length of a line up to each of its positions.
std::vector<double> running_lengths(const Positions& points, Metric metric = distance_xy) {
    std::vector<double> lengths(points.size());
    for (std::size_t i = 1; i < points.size(); ++i)
        lengths[i] = lengths[i - 1] + metric(points[i - 1], points[i]);
    return lengths;
}

/// Returns the position at which `values`, one for each point and ascending, reach `wanted`. REQUIRES: there are points.
Position position_at(const Positions& points, const std::vector<double>& values, double wanted) {
    const auto after =
        static_cast<std::size_t>(std::ranges::upper_bound(values, wanted) - values.begin());
    if (after == 0 || after == points.size()) return after == 0 ? points.front() : points.back();
    return between(points[after - 1], points[after],
                   (wanted - values[after - 1]) / (values[after] - values[after - 1]));
}

void check_fraction(double fraction) {
    if (!(fraction >= 0 && fraction <= 1)) fail("a fraction must be from 0 to 1");
}

template <Metric metric>
Geometry interpolate_points(const Geometry& line, double fraction, OptionalFlag repeats) {
    check_fraction(fraction);
    require_kind(line, Kind::kLineString, "the first argument");
    if (line.is_empty()) return line.like(Kind::kPoint);
    const double count = repeats.value_or(false) && fraction > 0 ? std::floor(1 / fraction) : 1;
    check_point_count(count);
    std::vector<double> fractions = running_lengths(line.points, metric);
    for (const double total = fractions.back(); double& each : fractions)
        each = total > 0 ? each / total : 1;
    std::vector<Geometry> points;
    for (double i = 1; i <= count; ++i)
        points.push_back(line.point(
            fraction == 0 ? line.points[0] : position_at(line.points, fractions, i * fraction)));
    return simplest(line, std::move(points));
}

/// Returns the segment, counted by its end, and the fraction of it that is nearest to `target`.
std::pair<std::size_t, double> locate(const Geometry& line, const Geometry& target) {
    require_kind(line, Kind::kLineString, "the first argument");
    check_same_srid(line.srid, target.srid);
    const Position& p = position_of_point(target);
    if (line.points.size() < 2) fail("the line must not be empty");
    std::pair<std::size_t, double> best{1, 0};
    double shortest = HUGE_VAL;
    for (std::size_t i = 1; i < line.points.size(); ++i) {
        const double fraction = nearest_fraction(line.points[i - 1], line.points[i], p);
        if (const double distance =
                distance_xy(between(line.points[i - 1], line.points[i], fraction), p);
            distance < shortest)
            shortest = distance, best = {i, fraction};
    }
    return best;
}

double locate_point(const Geometry& line, const Geometry& point) {
    const auto [end, fraction] = locate(line, point);
    const std::vector<double> lengths = running_lengths(line.points);
    const double reached =
        lengths[end - 1] + distance_xy(line.points[end - 1],
                                       between(line.points[end - 1], line.points[end], fraction));
    return lengths.back() > 0 ? std::min(reached / lengths.back(), 1.0) : 0;
}

double measure_at_point(const Geometry& line, const Geometry& point) {
    if (!line.has_m) fail("the line has no measures");
    const auto [end, fraction] = locate(line, point);
    return between(line.points[end - 1], line.points[end], fraction).m;
}

/// Calls `each` for every line with its running lengths, which continue from line to line. Returns the total length.
double each_measured_line(
    const Geometry& geometry,
    const std::function<void(const Geometry&, const std::vector<double>&)>& each) {
    if (!geometry.is(Kind::kLineString) && !geometry.is(Kind::kMultiLineString))
        fail_kind(geometry);
    double total = 0;
    for (const Geometry& line : shapes_of(geometry)) {
        std::vector<double> lengths = running_lengths(line.points);
        for (double& length : lengths) length += total;
        total = lengths.back();
        each(line, lengths);
    }
    return total;
}

OptionalGeometry substring(const Geometry& geometry, double from, double to) {
    check_fraction(from);
    check_fraction(to);
    if (from > to) fail("the start must not be after the end");
    const double total = each_measured_line(geometry, [](const auto&, const auto&) {}),
                 start = from * total, end = to * total;
    if (geometry.is_empty()) return std::nullopt;
    std::vector<Geometry> pieces;
    each_measured_line(geometry, [&](const Geometry& line, const std::vector<double>& lengths) {
        if (lengths.front() > end || lengths.back() < start) return;
        Positions points{position_at(line.points, lengths, start)};
        for (std::size_t i = 0; i < lengths.size(); ++i)
            if (lengths[i] > start && lengths[i] < end) points.push_back(line.points[i]);
        points.push_back(position_at(line.points, lengths, end));
        points.erase(std::unique(points.begin(), points.end()), points.end());
        pieces.push_back(line.like(points.size() == 1 ? Kind::kPoint : Kind::kLineString, points));
    });
    return geometry.is_multi() ? collected(geometry, std::move(pieces))
                               : simplest(geometry, std::move(pieces));
}

Geometry add_measure(const Geometry& geometry, double first, double last) {
    const double total = each_measured_line(geometry, [](const auto&, const auto&) {});
    Geometry result = geometry.like(geometry.kind);
    result.has_m = true;
    each_measured_line(geometry, [&](const Geometry& line, const std::vector<double>& lengths) {
        Positions& points =
            (geometry.is_multi() ? result.parts.emplace_back(result.line({})) : result).points =
                line.points;
        for (std::size_t i = 0; i < points.size(); ++i)
            points[i].m =
                first +
                (last - first) *
                    (total > 0
                         ? lengths[i] / total
                         : static_cast<double>(i) /
                               static_cast<double>(std::max<std::size_t>(points.size(), 2) - 1));
    });
    return result;
}

/// Returns the position between `a` and `b` at which the ordinate `axis` is `value`.
Position where_ordinate_is(const Position& a, const Position& b, int axis, double value) {
    Position found = value == a[axis]   ? a
                     : value == b[axis] ? b
                                        : between(a, b, (value - a[axis]) / (b[axis] - a[axis]));
    found[axis] = value;
    return found;
}

Geometry locate_along(const Geometry& geometry, double measure, double offset) {
    if (!geometry.has_m) fail("the geometry has no measures");
    if (geometry.dimension() > 1 || geometry.kind >= Kind::kCollection) fail_kind(geometry);
    Geometry found = geometry.like(Kind::kMultiPoint);
    for (const Geometry& shape : shapes_of(geometry)) {
        if (shape.is(Kind::kPoint) && shape.points[0].m == measure) found.parts.push_back(shape);
        for (std::size_t i = 1; i < shape.points.size(); ++i) {
            const Position &a = shape.points[i - 1], &b = shape.points[i];
            if (!(measure >= std::min(a.m, b.m) && measure <= std::max(a.m, b.m))) continue;
            Position at = a.m == b.m ? between(a, b, 0.5) : where_ordinate_is(a, b, 3, measure);
            const double direction = std::atan2(b.y - a.y, b.x - a.x);
            if (offset != 0)
                at.x -= std::sin(direction) * offset, at.y += std::cos(direction) * offset;
            if (found.parts.empty() || *found.last() != at)
                found.parts.push_back(geometry.point(at));
        }
    }
    return found;
}

/// Returns the runs of a line in which an ordinate is from `low` to `high`.
std::vector<Positions> runs_between(const Positions& points, int axis, double low, double high) {
    std::vector<Positions> runs;
    bool continues = false;
    for (std::size_t i = points.size() > 1; i < points.size(); ++i) {
        const Position &a = points[i - (i > 0)], &b = points[i];
        if (!(std::max(a[axis], b[axis]) >= low && std::min(a[axis], b[axis]) <= high)) continue;
        const auto clamped = [&](const Position& end) {
            return end[axis] >= low && end[axis] <= high
                       ? end
                       : where_ordinate_is(a, b, axis, std::clamp(end[axis], low, high));
        };
        if (!continues) runs.push_back({clamped(a)});
        if (const Position end = clamped(b); end != runs.back().back()) runs.back().push_back(end);
        continues = b[axis] >= low && b[axis] <= high;
    }
    return runs;
}

Geometry clip_to_range(const Geometry& geometry, int axis, double from, double to) {
    if (!(axis == 2 ? geometry.has_z : geometry.has_m))
        fail("the geometry has no {} ordinate", axis == 2 ? 'Z' : 'M');
    const auto [low, high] = std::minmax(from, to);
    std::vector<Geometry> pieces;
    for (const Geometry& shape : shapes_of(geometry)) {
        if (shape.kind > Kind::kPolygon && !shape.is(Kind::kTriangle)) fail_kind(shape);
        for (Positions& run : runs_between(shape.points, axis, low, high))
            pieces.push_back(shape.like(run.size() == 1 ? Kind::kPoint : Kind::kLineString, run));
        Geometry polygon = shape.like(Kind::kPolygon);
        for (const Geometry& ring : shape.parts) {
            Positions kept;
            for (const Positions& run : runs_between(ring.points, axis, low, high))
                kept.insert(kept.end(), run.begin(), run.end());
            if (!kept.empty() && kept.front() != kept.back()) kept.push_back(kept.front());
            if (kept.size() >= 4) polygon.parts.push_back(shape.line(std::move(kept)));
            if (polygon.parts.empty()) break;
        }
        if (shape.is(Kind::kPolygon) && !polygon.is_empty()) pieces.push_back(polygon);
        for (std::size_t i = 3; shape.is(Kind::kTriangle) && i < polygon.point_count(); ++i) {
            const Positions& fan = polygon.parts[0].points;
            pieces.push_back(shape.with_parts(
                Kind::kTriangle, {shape.line({fan[0], fan[i - 2], fan[i - 1], fan[0]})}));
        }
    }
    return pieces.empty()
               ? geometry.like(geometry.is_multi() ? geometry.kind : multi_kind(geometry.kind))
               : collected(geometry, std::move(pieces));
}

Geometry locate_between(Geos& geos, const Geometry& geometry, double from, double to,
                        double offset) {
    if (from == to) return locate_along(geometry, from, offset);
    const Geometry pieces = clip_to_range(geometry, 3, from, to);
    if (offset == 0 || pieces.is_empty()) return pieces;
    std::vector<Geometry> moved;
    for (const Geometry& piece : pieces.parts)
        if (!piece.is(Kind::kPoint))
            std::ranges::move(shapes_of(offset_curve(geos, piece, offset, {})),
                              std::back_inserter(moved));
    return collected({.srid = geometry.srid}, std::move(moved));
}

Geometry locate_between_elevations(const Geometry& geometry, double from, double to) {
    return clip_to_range(geometry, 2, from, to);
}

bool is_trajectory(const Geometry& line) {
    return line.is(Kind::kLineString) && line.has_m &&
           std::ranges::adjacent_find(line.points, [](const Position& a, const Position& b) {
               return !(a.m < b.m);
           }) == line.points.end();
}

/// Returns the time and the distance of the closest point of approach, or nullopt if the periods do not overlap.
std::optional<std::pair<double, double>> closest_approach(const Geometry& a, const Geometry& b) {
    std::vector<double> times[2], all;
    for (const Geometry* line : {&a, &b}) {
        if (!is_trajectory(*line) || line->points.size() < 2)
            fail("both arguments must be lines with ascending measures");
        for (const Position& position : line->points) times[line != &a].push_back(position.m);
    }
    std::ranges::set_union(times[0], times[1], std::back_inserter(all));
    std::erase_if(all, [&](double time) {
        return time < std::max(times[0][0], times[1][0]) ||
               time > std::min(times[0].back(), times[1].back());
    });
    const auto offset_at = [&](double time) {
        return Vector3(position_at(a.points, times[0], time)) -
               position_at(b.points, times[1], time);
    };
    std::optional<std::pair<double, double>> best;
    for (std::size_t i = all.size() > 1; i < all.size(); ++i) {
        const double start = all[i - (i > 0)];
        const Vector3 from = offset_at(start), change = offset_at(all[i]) - from;
        const double fraction =
            change.length() > 0 ? std::clamp(-from.dot(change) / change.dot(change), 0.0, 1.0) : 0;
        if (const double distance = (from + change * fraction).length();
            !best || distance < best->second)
            best = {start + (all[i] - start) * fraction, distance};
    }
    return best;
}

template <bool is_distance>
OptionalReal approach(const Geometry& a, const Geometry& b) {
    const auto found = closest_approach(a, b);
    return found ? OptionalReal(is_distance ? found->second : found->first) : std::nullopt;
}

bool approaches_within(const Geometry& a, const Geometry& b, double distance) {
    return approach<true>(a, b).value_or(NAN) <= distance;
}

constexpr Definition kLinearReferencing[] = {
    strict<interpolate_points<distance_xy>>(
        "st_lineinterpolatepoint(geometry, float8) -> geometry"),
    strict<interpolate_points<distance_xy>>(
        "st_lineinterpolatepoints(geometry, float8, repeat bool = true) -> geometry"),
    strict<interpolate_points<distance_xyz>>(
        "st_3dlineinterpolatepoint(geometry, float8) -> geometry"),
    strict<locate_point>("st_linelocatepoint(geom1 geometry, geom2 geometry) -> float8"),
    strict<measure_at_point>("st_interpolatepoint(line geometry, point geometry) -> float8"),
    strict<substring>("st_linesubstring(geometry, float8, float8) -> geometry"),
    strict<add_measure>("st_addmeasure(geometry, float8, float8) -> geometry"),
    strict<locate_along>(
        "st_locatealong(geometry, measure float8, leftrightoffset float8 = 0.0) -> geometry"),
    strict<locate_between>("st_locatebetween(geometry, frommeasure float8, tomeasure float8, "
                           "leftrightoffset float8 = 0.0) -> geometry"),
    strict<locate_between_elevations>("st_locatebetweenelevations(geometry, fromelevation float8, "
                                      "toelevation float8) -> geometry"),
    strict<is_trajectory>("st_isvalidtrajectory(geometry) -> bool"),
    strict<approach<false>>("st_closestpointofapproach(geometry, geometry) -> float8"),
    operation<approach<true>>("st_distancecpa(geometry, geometry) -> float8", "|=|", "|=|"),
    strict<approaches_within>("st_cpawithin(geometry, geometry, float8) -> bool"),
};

}  // namespace

Definitions linear_referencing() {
    return kLinearReferencing;
}

}  // namespace aerolith::postgis
