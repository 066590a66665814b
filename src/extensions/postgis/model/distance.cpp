#include "extensions/postgis/model/distance.h"

#include <numbers>
#include <span>

#include "common/stop_point.h"
#include "extensions/postgis/model/arcs.h"
#include "extensions/postgis/model/vector3.h"

namespace aerolith::postgis {
namespace {

/// A segment or an arc. A point is a segment without length.
struct Edge {
    Position a, b;
    std::optional<Arc> arc = {};

    Position nearest_to(const Position& p) const {
        if (arc) {
            const double from_center = distance_xy(arc->center, p);
            if (from_center > 0 && arc->covers(arc->angle_of(p)))
                return between(arc->center, p, arc->radius / from_center);
            return distance_xy(a, p) <= distance_xy(b, p) ? a : b;
        }
        const double fraction = nearest_fraction(a, b, p);
        if (fraction == 0 || fraction == 1) return fraction == 0 ? a : b;
        return side_of(a, b, p) == 0 ? p : between(a, b, fraction);
    }
};

std::vector<Edge> edges_of(const Geometry& geometry) {
    std::vector<Edge> edges;
    each_sequence(geometry, [&](const Geometry& sequence) {
        const Positions& points = sequence.points;
        if (points.size() == 1) edges.push_back({points[0], points[0]});
        const std::size_t step = sequence.is(Kind::kCircularString) ? 2 : 1;
        for (std::size_t i = step; i < points.size(); i += step)
            edges.push_back(
                {points[i - step], points[i],
                 step == 2 ? Arc::through(points[i - 2], points[i - 1], points[i]) : std::nullopt});
    });
    return edges;
}

/// The even-odd rule. The area between an arc and its chord toggles the result.
bool is_in_surface(const std::vector<Edge>& rings, const Position& p) {
    bool is_inside = false;
    for (const auto& [a, b, arc] : rings) {
        const double side = side_of(a, b, p);
        // A point on a chord counts as just to its right, or above it.
        const bool is_left = side != 0 ? side > 0 : a.y != b.y ? a.y > b.y : a.x < b.x;
        if ((a.y > p.y) != (b.y > p.y) && is_left == (b.y > a.y)) is_inside = !is_inside;
        if (arc && distance_xy(arc->center, p) < arc->radius &&
            (same_xy(a, b) || is_left == (arc->sweep < 0)))
            is_inside = !is_inside;
    }
    return is_inside;
}

/// Returns the positions inside the arc `edge` that can be nearest to `other`: where they cross or are parallel.
Positions arc_candidates(const Edge& edge, const Edge& other) {
    const Arc& arc = *edge.arc;
    double direction = 0, reach = 0;  // of the line through the crossings, as seen from the center
    if (other.arc) {
        const double apart = distance_xy(arc.center, other.arc->center);
        direction = arc.angle_of(other.arc->center);
        reach = (apart * apart + arc.radius * arc.radius - other.arc->radius * other.arc->radius) /
                (2 * apart);
    } else {
        direction = std::atan2(other.a.x - other.b.x, other.b.y - other.a.y);
        reach = side_of(other.a, other.b, arc.center) / distance_xy(other.a, other.b);
    }
    const double half = std::acos(reach / arc.radius);
    Positions found;
    for (const double angle :
         {direction, direction + std::numbers::pi, direction + half, direction - half})
        if (arc.covers(angle)) found.push_back(arc.at(angle));
    return found;
}

class SpanSearch {
  public:
    void offer(const Position& from, const Position& to) {
        offer({distance_xy(from, to), from, to});
    }
    void offer(const Span& span) {
        if (span.distance < best_.distance) best_ = span;
    }
    double distance() const { return best_.distance; }
    std::optional<Span> result() const {
        return std::isinf(best_.distance) ? std::nullopt : std::optional(best_);
    }

    void compare(const Edge& p, const Edge& q) {
        if (!p.arc && !q.arc) {
            const double from_a = side_of(q.a, q.b, p.a), from_b = side_of(q.a, q.b, p.b);
            if (from_a * from_b < 0 && side_of(p.a, p.b, q.a) * side_of(p.a, p.b, q.b) < 0) {
                const Position crossing = between(p.a, p.b, from_a / (from_a - from_b));
                return offer(crossing, crossing);
            }
        }
        offer(p.a, q.nearest_to(p.a));
        offer(p.b, q.nearest_to(p.b));
        offer(p.nearest_to(q.a), q.a);
        offer(p.nearest_to(q.b), q.b);
        if (p.arc)
            for (const Position& at : arc_candidates(p, q))
                offer_on_arc(at, q.nearest_to(at), *p.arc);
        if (q.arc)
            for (const Position& at : arc_candidates(q, p))
                offer_on_arc(p.nearest_to(at), at, *q.arc);
    }

  private:
    /// A crossing is computed with rounding errors.
    void offer_on_arc(const Position& from, const Position& to, const Arc& arc) {
        offer(from, distance_xy(from, to) < arc.radius * 1e-14 ? from : to);
    }

    Span best_{HUGE_VAL};
};

struct EdgeBlock {
    std::span<const Edge> edges;
    Bounds bounds;
};

/// Groups consecutive edges, so that most pairs are ruled out by the bounds of their blocks.
std::vector<EdgeBlock> blocks_of(const std::vector<Edge>& edges) {
    const auto size = static_cast<std::size_t>(std::clamp(std::sqrt(edges.size()), 8.0, 64.0));
    std::vector<EdgeBlock> blocks;
    for (std::size_t i = 0; i < edges.size(); i += size) {
        EdgeBlock block{std::span(edges).subspan(i, std::min(size, edges.size() - i)),
                        {edges[i].a, edges[i].a}};
        for (const Edge& edge : block.edges) {
            block.bounds.add(edge.a);
            block.bounds.add(edge.b);
            if (edge.arc) edge.arc->add_extremes(block.bounds);
        }
        blocks.push_back(block);
    }
    return blocks;
}

/// Returns the first position of a shape of `inner` that is inside a surface of `outer`.
const Position* find_inside(const Geometry& inner, const Geometry& outer, WorkCounter& work) {
    const Position* found = nullptr;
    each_shape(outer, [&](const Geometry& surface) {
        if (found || surface.dimension() < 2) return;
        const std::vector<Edge> rings = edges_of(surface);
        each_shape(inner, [&](const Geometry& shape) {
            work.add(rings.size());
            if (!found && shape.first() && is_in_surface(rings, *shape.first()))
                found = shape.first();
        });
    });
    return found;
}

double clamped_fraction(double fraction) {
    return fraction > 0 ? std::min(fraction, 1.0) : 0;
}

/// Ericson, "Real-Time Collision Detection", 5.1.9.
Span between_segments(const Edge& p, const Edge& q) {
    const Vector3 u = Vector3(p.b) - p.a, v = Vector3(q.b) - q.a, w = Vector3(p.a) - q.a;
    const double uu = u.dot(u), uv = u.dot(v), vv = v.dot(v), uw = u.dot(w), vw = v.dot(w),
                 skew = uu * vv - uv * uv;
    double s = skew > 0 ? clamped_fraction((uv * vw - vv * uw) / skew) : 0;
    const double unclamped = (uv * s + vw) / vv, t = clamped_fraction(unclamped);
    if (t != unclamped) s = clamped_fraction((uv * t - uw) / uu);
    const Position from = between(p.a, p.b, s), to = between(q.a, q.b, t);
    return {distance_xyz(from, to), from, to};
}

/// Calls `offer` with positions on `edges` and the nearest positions in the interior of a surface.
void project_on_surface(const std::vector<Edge>& edges, const Geometry& surface, WorkCounter& work,
                        auto offer) {
    const Positions& shell = surface.parts[0].points;
    Vector3 normal;
    for (std::size_t i = 2; i < shell.size(); ++i)
        normal = normal + (Vector3(shell[i - 1]) - shell[0]).cross(Vector3(shell[i]) - shell[0]);
    if (!(normal.length() > 0)) return;
    const double x = std::fabs(normal.x), y = std::fabs(normal.y), z = std::fabs(normal.z);
    const auto flat = [&](const Position& p) {
        return z >= x && z >= y ? p : y >= x ? Position{p.x, p.z} : Position{p.y, p.z};
    };
    std::vector<Edge> rings = edges_of(surface);
    for (Edge& edge : rings) edge = {flat(edge.a), flat(edge.b)};
    const auto height = [&](const Position& p) {
        return (Vector3(p) - shell[0]).dot(normal) / normal.dot(normal);
    };
    const auto project = [&](const Position& p, double above) {
        const Position foot = (Vector3(p) - normal * above).position();
        work.add(rings.size());
        if (is_in_surface(rings, flat(foot))) offer(p, foot);
    };
    for (const Edge& edge : edges) {
        const double a = height(edge.a), b = height(edge.b);
        project(edge.a, a);
        project(edge.b, b);
        if (a * b < 0) project(between(edge.a, edge.b, a / (a - b)), 0);
    }
}

/// Returns the first position of `inner` if `solid` is a closed surface around it: a ray from there crosses an odd number of faces.
const Position* find_in_solid(const Geometry& inner, const Geometry& solid, WorkCounter& work) {
    if (!inner.first() || !encloses_volume(solid)) return nullptr;
    const Bounds box = *bounds_of(solid);
    if (!box.contains({*inner.first(), *inner.first()}, 3)) return nullptr;
    // The direction avoids the edges of shapes with round coordinates.
    const Vector3 ray = Vector3(1, std::numbers::inv_pi, std::numbers::egamma) *
                        (2 * distance_xyz(box.low, box.high));
    const std::vector<Edge> edges{{*inner.first(), (ray + *inner.first()).position()}};
    bool is_inside = false;
    for (const Geometry& face : shapes_of(solid))
        project_on_surface(edges, face, work, [&](const Position& p, const Position&) {
            is_inside ^= p != edges[0].a && p != edges[0].b;
        });
    return is_inside ? inner.first() : nullptr;
}

void refuse_arcs(const Geometry& a, const Geometry& b) {
    if (a.includes(Kind::kCircularString) || b.includes(Kind::kCircularString))
        fail(Error(SqlState::kInternalError, "this distance is not defined for circular arcs")
                 .hint("Convert the geometry with ST_CurveToLine()."));
}

}  // namespace

std::optional<Span> shortest_span(const Geometry& a, const Geometry& b, double enough) {
    check_same_srid(a.srid, b.srid);
    SpanSearch search;
    if (a.is(Kind::kPoint) && b.is(Kind::kPoint) && a.first() && b.first()) {
        search.offer(a.points[0], b.points[0]);
        return search.result();
    }
    WorkCounter work;
    const Position* inside = find_inside(a, b, work);
    if (inside || (inside = find_inside(b, a, work))) return Span{0, *inside, *inside};
    const std::vector<Edge> ones = edges_of(a), others = edges_of(b);
    const std::vector<EdgeBlock> other_blocks = blocks_of(others);
    for (const EdgeBlock& one : blocks_of(ones)) {
        for (const EdgeBlock& other : other_blocks) {
            work.add();
            if (one.bounds.gap_to(other.bounds) > search.distance()) continue;
            work.add(one.edges.size() * other.edges.size() * 8);
            for (const Edge& p : one.edges)
                for (const Edge& q : other.edges) search.compare(p, q);
            if (search.distance() <= enough) return search.result();
        }
    }
    return search.result();
}

std::optional<Span> shortest_span_3d(const Geometry& a, const Geometry& b) {
    check_same_srid(a.srid, b.srid);
    refuse_arcs(a, b);
    SpanSearch search;
    WorkCounter work;
    const Position* inside = find_in_solid(a, b, work);
    if (inside || (inside = find_in_solid(b, a, work))) return Span{0, *inside, *inside};
    const std::vector<Edge> ones = edges_of(a), others = edges_of(b);
    for (const bool is_first : {true, false}) {
        each_shape(is_first ? b : a, [&](const Geometry& shape) {
            if (shape.dimension() < 2 || shape.is_empty()) return;
            project_on_surface(
                is_first ? ones : others, shape, work,
                [&](const Position& p, const Position& foot) {
                    search.offer({distance_xyz(p, foot), is_first ? p : foot, is_first ? foot : p});
                });
        });
    }
    for (const Edge& p : ones) {
        work.add(others.size() * 8);
        for (const Edge& q : others) search.offer(between_segments(p, q));
    }
    return search.result();
}

std::optional<Span> longest_span(const Geometry& a, const Geometry& b, bool in_space) {
    check_same_srid(a.srid, b.srid);
    refuse_arcs(a, b);
    Span best{-1};
    WorkCounter work;
    each_position(a, [&](const Position& from) {
        each_position(b, [&](const Position& to) {
            work.add();
            const double distance = in_space ? distance_xyz(from, to) : distance_xy(from, to);
            if (distance > best.distance) best = {distance, from, to};
        });
    });
    return best.distance < 0 ? std::nullopt : std::optional(best);
}

}  // namespace aerolith::postgis
