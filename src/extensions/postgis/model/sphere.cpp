#include "extensions/postgis/model/sphere.h"

#include "common/stop_point.h"

namespace aerolith::postgis {
namespace {

/// In radians: 0.06 micrometres on the Earth.
constexpr double kAngleTolerance = 1e-14;

struct GreatArc {
    /// (a + b) x (b - a) keeps the precision of a short arc.
    GreatArc(const Position& from, const Position& to)
        : start(from),
          end(to),
          a(direction_of(from)),
          b(direction_of(to)),
          normal((a + b).cross(b - a).unit()) {}

    /// Returns whether the nearest point of the whole circle to `p` is strictly inside the arc.
    bool faces(const Vector3& p) const {
        return normal.cross(a).dot(p - a) > 0 && b.cross(normal).dot(p - b) > 0;
    }
    Vector3 foot_of(const Vector3& p) const { return (p - normal * normal.dot(p)).unit(); }
    double height_of(const Vector3& p) const { return normal.dot(p - a); }

    /// Returns the span from `position`, whose direction is `p`.
    Span span_from(const Position& position, const Vector3& p) const {
        if (faces(p)) {
            const Vector3 foot = foot_of(p);
            return {angle_between(p, foot), position, position_of(foot)};
        }
        const bool is_start = (p - a).length() <= (p - b).length();
        return {angle_between(p, is_start ? a : b), position, is_start ? start : end};
    }

    /// Returns the point at which the interiors of two arcs cross.
    std::optional<Vector3> crossing(const GreatArc& other) const {
        const double from = height_of(other.a), to = height_of(other.b);
        if (!(std::min(from, to) < -kAngleTolerance && std::max(from, to) > kAngleTolerance))
            return std::nullopt;
        const Vector3 point = (other.a * std::fabs(to) + other.b * std::fabs(from)).unit();
        return faces(point) ? std::optional(point) : std::nullopt;
    }

    Position start, end;
    Vector3 a, b, normal;
};

std::vector<GreatArc> great_arcs_of(const Geometry& geometry) {
    std::vector<GreatArc> arcs;
    each_sequence(geometry, [&](const Geometry& sequence) {
        const Positions& points = sequence.points;
        if (points.size() == 1) arcs.emplace_back(points[0], points[0]);
        for (std::size_t i = 1; i < points.size(); ++i) arcs.emplace_back(points[i - 1], points[i]);
    });
    return arcs;
}

// The triangles from the antipode of p to the edges have a total signed area beyond 2 pi exactly if p is on the smaller
// side. Each term is half such an area (Van Oosterom and Strackee, "The solid angle of a plane triangle", 1983).
bool is_in_ring(const std::vector<GreatArc>& ring, const Vector3& p) {
    double sum = 0;
    for (const GreatArc& arc : ring)
        sum += std::atan2(p.dot((arc.a - p).cross(arc.b - p)), (arc.a - p).dot(arc.b - p));
    return std::fabs(sum) > std::numbers::pi;
}

/// The polygons of a geometry, for repeated tests of points.
class SphericalArea {
  public:
    explicit SphericalArea(const Geometry& geometry) {
        each_shape(geometry, [&](const Geometry& shape) {
            if (shape.dimension() < 2 || shape.is_empty()) return;
            auto& rings = polygons_.emplace_back();
            for (const Geometry& ring : shape.parts) rings.push_back(great_arcs_of(ring));
        });
    }

    bool contains(const Vector3& p) {
        const auto surrounds = [&](const std::vector<GreatArc>& ring) {
            work_.add(ring.size() * 16);
            return is_in_ring(ring, p);
        };
        return std::ranges::any_of(polygons_, [&](const auto& rings) {
            return surrounds(rings[0]) && std::none_of(rings.begin() + 1, rings.end(), surrounds);
        });
    }

    /// Returns the first position of a shape of `inner` that is in the area.
    const Position* find_in(const Geometry& inner) {
        const Position* found = nullptr;
        each_shape(inner, [&](const Geometry& shape) {
            if (!found && shape.first() && !polygons_.empty() &&
                contains(direction_of(*shape.first())))
                found = shape.first();
        });
        return found;
    }

  private:
    std::vector<std::vector<std::vector<GreatArc>>> polygons_;
    WorkCounter work_;
};

bool is_on_arcs(const std::vector<GreatArc>& arcs, const Vector3& p, WorkCounter& work) {
    work.add(arcs.size() * 8);
    return std::ranges::any_of(arcs, [&](const GreatArc& arc) {
        return (arc.faces(p)
                    ? std::fabs(arc.height_of(p))
                    : std::min((p - arc.a).length(), (p - arc.b).length())) <= kAngleTolerance;
    });
}

/// Returns the ends of `arc`, and a point in each section between the places where it meets `others`.
std::vector<Vector3> samples_of(const GreatArc& arc, const std::vector<GreatArc>& others) {
    std::vector<Vector3> cuts{arc.a, arc.b};
    for (const GreatArc& other : others) {
        if (const auto crossing = arc.crossing(other)) cuts.push_back(*crossing);
        for (const Vector3& end : {other.a, other.b})
            if (arc.faces(end) && std::fabs(arc.height_of(end)) <= kAngleTolerance)
                cuts.push_back(end);
    }
    std::ranges::sort(cuts, {}, [&](const Vector3& cut) { return (cut - arc.a).length(); });
    std::vector<Vector3> samples{arc.a, arc.b};
    for (std::size_t i = 1; i < cuts.size(); ++i) samples.push_back((cuts[i - 1] + cuts[i]).unit());
    return samples;
}

}  // namespace

Vector3 direction_of(const Position& position) {
    const double longitude = position.x * kRadiansPerDegree,
                 latitude = position.y * kRadiansPerDegree;
    return {std::cos(latitude) * std::cos(longitude), std::cos(latitude) * std::sin(longitude),
            std::sin(latitude)};
}

Position position_of(const Vector3& direction) {
    return {std::atan2(direction.y, direction.x) / kRadiansPerDegree,
            std::atan2(direction.z, std::hypot(direction.x, direction.y)) / kRadiansPerDegree};
}

double angle_between(const Vector3& a, const Vector3& b) {
    return 2 * std::atan2((a - b).length(), (a + b).length());
}

std::optional<Bounds> geocentric_bounds(const Geometry& geometry) {
    if (!geometry.first()) return std::nullopt;
    const Position first = direction_of(*geometry.first()).position();
    Bounds bounds{first, first};
    if (geometry.is(Kind::kPoint)) return bounds;
    const Vector3 axes[] = {{1, 0, 0}, {-1, 0, 0}, {0, 1, 0}, {0, -1, 0}, {0, 0, 1}, {0, 0, -1}};
    for (const GreatArc& arc : great_arcs_of(geometry)) {
        bounds.add(arc.a.position());
        bounds.add(arc.b.position());
        for (const Vector3& axis : axes)
            if (const Vector3 foot = arc.foot_of(axis); foot.length() > 0 && arc.faces(foot))
                bounds.add(foot.position());
    }
    SphericalArea area(geometry);
    for (const Vector3& axis : axes)
        if (area.contains(axis)) bounds.add(axis.position());
    return bounds;
}

std::optional<Span> shortest_spherical_span(const Geometry& a, const Geometry& b) {
    check_same_srid(a.srid, b.srid);
    if (a.is_empty() || b.is_empty()) return std::nullopt;
    Span best{HUGE_VAL};
    if (a.is(Kind::kPoint) && b.is(Kind::kPoint)) {
        best = {angle_between(direction_of(a.points[0]), direction_of(b.points[0])), a.points[0],
                b.points[0]};
    } else {
        const Position* inside = SphericalArea(b).find_in(a);
        if (inside || (inside = SphericalArea(a).find_in(b))) return Span{0, *inside, *inside};
        const auto offer = [&](const Span& span, bool is_reversed) {
            if (span.distance < best.distance)
                best = is_reversed ? Span{span.distance, span.to, span.from} : span;
        };
        const std::vector<GreatArc> others = great_arcs_of(b);
        for (WorkCounter work; const GreatArc& p : great_arcs_of(a)) {
            for (const GreatArc& q : others) {
                work.add(8);
                // No point of an arc is further from its start than its end is.
                if ((p.a - q.a).length() - (p.b - p.a).length() - (q.b - q.a).length() >
                    best.distance)
                    continue;
                if (const auto crossing = p.crossing(q))
                    return Span{0, position_of(*crossing), position_of(*crossing)};
                offer(q.span_from(p.start, p.a), false);
                offer(q.span_from(p.end, p.b), false);
                offer(p.span_from(q.start, q.a), true);
                offer(p.span_from(q.end, q.b), true);
            }
        }
    }
    if (best.distance <= kAngleTolerance) return Span{0, best.from, best.from};
    return std::isfinite(best.distance) ? std::optional(best) : std::nullopt;
}

bool covers_on_sphere(const Geometry& a, const Geometry& b) {
    check_same_srid(a.srid, b.srid);
    if (a.is_empty() || b.is_empty()) return false;
    const std::vector<GreatArc> outer = great_arcs_of(a), inner = great_arcs_of(b);
    SphericalArea area(a), inner_area(b);
    WorkCounter work;
    for (const GreatArc& arc : inner)
        for (const Vector3& sample : samples_of(arc, outer))
            if (!is_on_arcs(outer, sample, work) && !area.contains(sample)) return false;
    if (b.dimension() < 2) return true;
    // `b` can still surround a hole of `a`.
    bool surrounds_hole = a.dimension() < 2;
    each_shape(a, [&](const Geometry& shape) {
        for (std::size_t i = 1; i < shape.parts.size(); ++i)
            for (const GreatArc& arc : great_arcs_of(shape.parts[i]))
                if (const Vector3 middle = (arc.a + arc.b).unit();
                    !is_on_arcs(inner, middle, work) && inner_area.contains(middle))
                    surrounds_hole = true;
    });
    return !surrounds_hole;
}

}  // namespace aerolith::postgis
