// Functions that remove or add vertices to change the detail of a geometry.
#include <map>
#include <set>

#include "common/stop_point.h"
#include "extensions/postgis/functions/shared.h"
#include "extensions/postgis/model/vector3.h"

namespace aerolith::postgis {
namespace {

/// Replaces the positions of each line and ring by the result of `change`, which also receives their minimum number.
void change_lines(Geometry& geometry,
                  const std::function<Positions(const Positions&, std::size_t min_count)>& change) {
    each_shape(geometry, [&](Geometry& shape) {
        if (shape.is(Kind::kLineString) && shape.points.size() > 2)
            shape.points = change(shape.points, 2);
        if (shape.is(Kind::kPolygon))
            for (Geometry& ring : shape.parts)
                if (ring.points.size() > 2) ring.points = change(ring.points, 4);
    });
}

/// Douglas and Peucker, "Algorithms for the reduction of the number of points required to represent a digitized line", 1973.
Positions douglas_peucker(const Positions& points, double tolerance, std::size_t min_count) {
    if (points.size() <= std::max<std::size_t>(min_count, 2)) return points;
    Positions kept{points[0]};
    std::vector<std::size_t> ends{points.size() - 1};
    WorkCounter work;
    for (std::size_t start = 0; !ends.empty();) {
        const Position &a = points[start], &b = points[ends.back()];
        double farthest = kept.size() + ends.size() < min_count ? -1 : std::fabs(tolerance);
        std::size_t split = start;
        work.add(ends.back() - start);
        for (std::size_t i = start + 1; i < ends.back(); ++i) {
            const double along = nearest_fraction(a, b, points[i]);
            const double distance = along == 0 || along == 1
                                        ? distance_xy(along == 0 ? a : b, points[i])
                                        : std::fabs(side_of(a, b, points[i])) / distance_xy(a, b);
            if (distance > farthest) farthest = distance, split = i;
        }
        if (split != start) {
            ends.push_back(split);
        } else {
            kept.push_back(b);
            start = ends.back();
            ends.pop_back();
        }
    }
    return kept;
}

constexpr double kEndArea = std::numeric_limits<float>::max();

/// Returns the effective area of each vertex (Visvalingam and Whyatt, "Line generalisation by repeated elimination of
/// points", 1993). The last `min_count` vertices to remain get kEndArea.
std::vector<double> effective_areas(const Positions& points, std::size_t min_count) {
    const std::size_t count = points.size();
    std::vector<double> areas(count, kEndArea);
    std::vector<std::size_t> before(count), after(count);
    std::set<std::pair<double, std::size_t>> queue;
    const auto update = [&](std::size_t i, double at_least) {
        if (i == 0 || i + 1 == count) return;
        queue.erase({areas[i], i});
        const Vector3 b = points[i];
        areas[i] = std::max(
            at_least,
            (Vector3(points[before[i]]) - b).cross(Vector3(points[after[i]]) - b).length() / 2);
        queue.emplace(areas[i], i);
    };
    for (std::size_t i = 0; i < count; ++i) before[i] = i - 1, after[i] = i + 1, update(i, 0);
    while (queue.size() + 2 > min_count && !queue.empty()) {
        const auto [area, i] = queue.extract(queue.begin()).value();
        after[before[i]] = after[i], before[after[i]] = before[i];
        update(before[i], area);
        update(after[i], area);
    }
    for (const auto& [area, i] : queue) areas[i] = kEndArea;
    return areas;
}

Geometry filter_by_area(Geometry geometry, double threshold, std::int32_t sets_area) {
    if (geometry.dimension() == 0 || (geometry.is(Kind::kLineString) && geometry.points.size() < 3))
        return geometry;
    each_shape(geometry, [&](Geometry& shape) {
        if (!shape.is(Kind::kLineString) && !shape.is(Kind::kPolygon)) return;
        each_sequence(shape, [&](Geometry& line) {
            // Only a hole may vanish.
            const std::vector<double> areas = effective_areas(
                line.points, !shape.parts.empty() && &line == &shape.parts[0] ? 4 : 2);
            Positions kept;
            for (std::size_t i = 0; i < areas.size(); ++i) {
                if (sets_area) line.points[i].m = areas[i];
                if (areas[i] >= threshold || areas[i] == kEndArea) kept.push_back(line.points[i]);
            }
            line.points = std::move(kept);
        });
        std::erase_if(shape.parts, [](const Geometry& ring) { return ring.points.size() < 4; });
    });
    geometry.has_m |= sets_area != 0;
    return geometry;
}

Geometry simplify_by_area(Geometry geometry, double threshold) {
    return filter_by_area(std::move(geometry), threshold, false);
}

/// Chaikin, "An algorithm for high speed curve generation", 1974.
Geometry smooth(Geometry geometry, std::int32_t iterations, bool keeps_ring_ends) {
    if (iterations < 1 || iterations > 5) fail("the number of iterations must be from 1 to 5");
    for (; iterations > 0; --iterations) {
        change_lines(geometry, [&](const Positions& points, std::size_t min_count) {
            Positions cut;
            for (std::size_t i = 1; i < points.size(); ++i) {
                cut.push_back(between(points[i - 1], points[i], 0.25));
                cut.push_back(between(points[i - 1], points[i], 0.75));
            }
            if (min_count == 2 || keeps_ring_ends)
                cut.front() = points.front(), cut.back() = points.back();
            else
                cut.push_back(cut.front());
            return cut;
        });
    }
    return geometry;
}

void remove_repeated_members(Geometry& points, double tolerance) {
    std::multimap<double, Position> kept;  // by x
    WorkCounter work;
    std::erase_if(points.parts, [&](const Geometry& point) {
        if (point.is_empty() || std::isnan(point.points[0].x)) return point.is_empty();
        const Position& p = point.points[0];
        for (auto near = kept.lower_bound(p.x - tolerance);
             near != kept.end() && near->first <= p.x + tolerance; ++near, work.add())
            if (distance_xy(near->second, p) <= tolerance) return true;
        kept.emplace(p.x, p);
        return false;
    });
}

Geometry remove_repeated_points(Geometry geometry, double tolerance) {
    if (geometry.is(Kind::kMultiPoint)) {
        remove_repeated_members(geometry, tolerance > 0 ? tolerance : 0);
    } else if (geometry.has_members()) {
        for (Geometry& part : geometry.parts)
            part = remove_repeated_points(std::move(part), tolerance);
    } else {
        change_lines(geometry, [&](const Positions& points, std::size_t min_count) {
            Positions kept{points[0]};
            for (std::size_t i = 1; i < points.size(); ++i) {
                const bool can_drop = kept.size() + points.size() - i > min_count;
                const bool is_near = tolerance > 0
                                         ? distance_xy(kept.back(), points[i]) <= tolerance
                                         : kept.back() == points[i];
                if (can_drop && is_near && i + 1 == points.size())
                    kept.pop_back();  // the end stays
                if (!can_drop || !is_near || i + 1 == points.size()) kept.push_back(points[i]);
            }
            return kept;
        });
    }
    return geometry;
}

Geometry filter_by_measure(Geometry geometry, OptionalReal min, OptionalReal max,
                           OptionalFlag keeps_measures) {
    if (min > max && max) fail("the minimum must not exceed the maximum");
    if (!geometry.has_m) return geometry;
    std::erase_if(geometry.points, [&](const Position& p) {
        return p.m < min.value_or(-HUGE_VAL) || p.m > max.value_or(HUGE_VAL);
    });
    if (geometry.kind > Kind::kCollection) fail_kind(geometry);
    if (geometry.is(Kind::kLineString) && geometry.points.size() < 2) geometry.points.clear();
    for (Geometry& part : geometry.parts)
        part = filter_by_measure(std::move(part), min, max, keeps_measures);
    const auto has_collapsed = [&](const Geometry& part) {
        return geometry.is_multi() ? part.is_empty()
                                   : part.points.size() < 4 || !is_closed(part, false);
    };
    if (geometry.is(Kind::kPolygon) && !geometry.parts.empty() && has_collapsed(geometry.parts[0]))
        geometry.parts.clear();
    std::erase_if(geometry.parts, has_collapsed);
    geometry.has_m = keeps_measures.value_or(false);
    return geometry;
}

constexpr Definition kSimplification[] = {
    strict<simplify>("st_simplify(geometry, float8; bool) -> geometry"),
    strict<simplify_by_area>("st_simplifyvw(geometry, float8) -> geometry"),
    strict<filter_by_area>("st_seteffectivearea(geometry, float8 = -1, int4 = 1) -> geometry"),
    strict<smooth>("st_chaikinsmoothing(geometry, int4 = 1, bool = false) -> geometry"),
    strict<remove_repeated_points>(
        "st_removerepeatedpoints(geom geometry, tolerance float8 = 0.0) -> geometry"),
    lenient<filter_by_measure>(
        "st_filterbym(geometry, float8, float8 = NULL, bool = false) -> geometry"),
};

}  // namespace

OptionalGeometry simplify(Geometry geometry, double tolerance, OptionalFlag keeps_collapsed) {
    if (geometry.is_empty() || (geometry.dimension() == 0 && !geometry.is(Kind::kCollection)))
        return geometry;
    const bool keeps = keeps_collapsed.value_or(false);
    if (geometry.is_multi()) {
        for (Geometry& part : geometry.parts)
            part = simplify(part, tolerance, keeps).value_or(part.like(part.kind));
        std::erase_if(geometry.parts, std::mem_fn(&Geometry::is_empty));
    } else if (geometry.is(Kind::kLineString)) {
        geometry.points = douglas_peucker(geometry.points, tolerance, 2);
        if (!keeps && geometry.points.size() == 2 &&
            same_xy(geometry.points[0], geometry.points[1]))
            return std::nullopt;
    } else if (!geometry.has_members() && !geometry.has_points()) {
        for (Geometry& ring : geometry.parts)
            ring.points = douglas_peucker(ring.points, tolerance,
                                          keeps && &ring == &geometry.parts[0] ? 4 : 0);
        const auto has_collapsed = [](const Geometry& ring) { return ring.points.size() < 4; };
        if (geometry.parts.empty() || has_collapsed(geometry.parts[0])) return std::nullopt;
        std::erase_if(geometry.parts, has_collapsed);
    }
    return geometry.is_empty() ? std::nullopt : OptionalGeometry(std::move(geometry));
}

Definitions simplification() {
    return kSimplification;
}

}  // namespace aerolith::postgis
