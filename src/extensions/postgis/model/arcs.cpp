#include "extensions/postgis/model/arcs.h"

#include <numbers>

namespace aerolith::postgis {
namespace {

constexpr double kFullTurn = 2 * std::numbers::pi;
/// Smaller distances count as rounding errors.
constexpr double kArcTolerance = 1e-8;

double step_angle(const Arc& arc, const Linearization& how) {
    if (how.unit == Linearization::kSegmentsPerQuadrant) {
        if (how.tolerance < 1 || how.tolerance != std::rint(how.tolerance))
            fail("the number of segments per quadrant must be a positive integer");
        return kFullTurn / 4 / how.tolerance;
    }
    if (how.unit != Linearization::kAngle && how.unit != Linearization::kDeviation)
        fail("unknown tolerance type {}", how.unit);
    if (!(how.tolerance > 0)) fail("the tolerance must be positive");
    if (how.unit == Linearization::kAngle) return how.tolerance;
    // The sagitta of a chord over the angle a is 2 r sin^2(a / 4).
    return 4 * std::asin(std::sqrt(std::min(how.tolerance / (2 * arc.radius), 1.0)));
}

/// Appends the positions strictly between `a` and `c`.
void append_arc(const Arc& arc, const Position& a, const Position& b, const Position& c,
                const Linearization& how, Positions& out) {
    const double total = std::fabs(arc.sweep), to_b = arc.turn_to(arc.angle_of(b)),
                 min_steps = same_xy(a, c) ? 3 : 2;
    double step = step_angle(arc, how), steps = std::ceil(total / step - 1e-10), shift = 0;
    if (!(steps < 1e8))
        fail(Error(SqlState::kProgramLimitExceeded,
                   "the tolerance would divide an arc into too many segments"));
    const bool is_symmetric = how.flags & Linearization::kSymmetric;
    if (steps < min_steps || (is_symmetric && !(how.flags & Linearization::kKeepsAngle))) {
        steps = std::max(steps, min_steps);
        step = total / steps;
    } else if (const double rest = total - step * std::floor(total / step);
               is_symmetric && rest > 1e-10 && steps * step - total > 1e-10) {
        shift = step - rest / 2;
        ++steps;
    }
    for (double i = 1; i < steps; ++i) {
        const double turn = i * step - shift;
        Position position = turn <= to_b ? between(a, b, turn / to_b)
                                         : between(b, c, (turn - to_b) / (total - to_b));
        const Position on_circle = arc.at(arc.start + std::copysign(turn, arc.sweep));
        position.x = on_circle.x, position.y = on_circle.y;
        out.push_back(position);
    }
}

Positions linearized_arcs(const Positions& points, const Linearization& how) {
    Positions out;
    for (std::size_t i = 2; i < points.size(); i += 2) {
        const Position &a = points[i - 2], &b = points[i - 1], &c = points[i];
        out.push_back(a);
        const std::optional<Arc> arc = Arc::through(a, b, c);
        if (!arc) {
            out.push_back(b);
        } else if (arc->sweep < 0 && (how.flags & Linearization::kSymmetric)) {
            // Both directions of an arc must get the same vertices.
            const auto first = std::ssize(out);
            append_arc(Arc::through(c, b, a).value_or(*arc), c, b, a, how, out);
            std::reverse(out.begin() + first, out.end());
        } else {
            append_arc(*arc, a, b, c, how, out);
        }
    }
    if (!points.empty()) out.push_back(points.back());
    return out;
}

/// Returns the index of the last point of an arc that starts at `first`, or `first` if no arc starts there.
std::size_t end_of_arc(const Positions& points, std::size_t first) {
    const auto arc = first + 3 < points.size()
                         ? Arc::through(points[first], points[first + 1], points[first + 2])
                         : std::nullopt;
    if (!arc || same_xy(points[first], points[first + 2])) return first;
    const double step = arc->turn_to(arc->angle_of(points[first + 1]));
    std::size_t last = first;
    for (; last + 1 < points.size() &&
           static_cast<double>(last + 1 - first) * step < kFullTurn + step / 2;
         ++last) {
        const Arc from_here{arc->center, arc->radius, arc->angle_of(points[last]), arc->sweep};
        if (!(std::fabs(distance_xy(arc->center, points[last + 1]) - arc->radius) < kArcTolerance &&
              std::fabs(from_here.turn_to(arc->angle_of(points[last + 1])) - step) < kArcTolerance))
            break;
    }
    // A square is not a circle.
    return last >= first + 3 && step <= kFullTurn / 8 + kArcTolerance ? last : first;
}

Geometry line_with_arcs(const Geometry& line) {
    const Positions& points = line.points;
    std::vector<Geometry> sections;
    for (std::size_t at = 0; at + 1 < points.size();) {
        if (const std::size_t last = end_of_arc(points, at); last > at) {
            sections.push_back(line.like(Kind::kCircularString,
                                         {points[at], points[(at + last) / 2], points[last]}));
            at = last;
            continue;
        }
        if (sections.empty() || !sections.back().is(Kind::kLineString))
            sections.push_back(line.line({points[at]}));
        sections.back().points.push_back(points[++at]);
    }
    if (sections.size() > 1) return line.with_parts(Kind::kCompoundCurve, std::move(sections));
    return sections.empty() ? line : sections[0];
}

}  // namespace

std::optional<Arc> Arc::through(const Position& a, const Position& b, const Position& c) {
    Arc arc{between(a, b, 0.5)};
    const bool is_circle = distance_xy(a, c) < kArcTolerance;
    const double cross = 2 * side_of(a, b, c);
    if (!is_circle) {
        if (!(std::fabs(cross) >= kArcTolerance)) return std::nullopt;
        const double bx = b.x - a.x, by = b.y - a.y, cx = c.x - a.x, cy = c.y - a.y;
        const double b2 = bx * bx + by * by, c2 = cx * cx + cy * cy;
        arc.center = {a.x + (b2 * cy - c2 * by) / cross, a.y - (b2 * cx - c2 * bx) / cross};
    }
    arc.radius = distance_xy(arc.center, a);
    if (!(arc.radius > 0) || std::isinf(arc.radius)) return std::nullopt;
    arc.start = arc.angle_of(a);
    arc.sweep = is_circle ? kFullTurn : cross;
    if (!is_circle) arc.sweep = std::copysign(arc.turn_to(arc.angle_of(c)), cross);
    return arc;
}

double Arc::turn_to(double angle) const {
    const double turn = std::fmod(sweep < 0 ? start - angle : angle - start, kFullTurn);
    return turn < 0 ? turn + kFullTurn : turn;
}

void Arc::add_extremes(Bounds& bounds) const {
    for (int quadrant = 0; quadrant < 4; ++quadrant) {
        Position extreme{center.x, center.y, bounds.low.z, bounds.low.m};
        extreme[quadrant % 2] += quadrant < 2 ? radius : -radius;
        if (covers(quadrant * kFullTurn / 4)) bounds.add(extreme);
    }
}

Geometry linearized(Geometry geometry, const Linearization& how) {
    if (geometry.is(Kind::kCircularString))
        return geometry.line(linearized_arcs(geometry.points, how));
    for (Geometry& part : geometry.parts) part = linearized(std::move(part), how);
    if (geometry.is(Kind::kCompoundCurve)) {
        Positions points;
        each_position(geometry, [&](const Position& position) {
            if (points.empty() || points.back() != position) points.push_back(position);
        });
        return geometry.line(std::move(points));
    }
    if (geometry.is(Kind::kCurvePolygon)) geometry.kind = Kind::kPolygon;
    if (geometry.is(Kind::kMultiCurve)) geometry.kind = Kind::kMultiLineString;
    if (geometry.is(Kind::kMultiSurface)) geometry.kind = Kind::kMultiPolygon;
    return geometry;
}

Geometry with_arcs(Geometry geometry) {
    if (geometry.is(Kind::kLineString)) return line_with_arcs(geometry);
    const Kind curved = geometry.is(Kind::kPolygon)           ? Kind::kCurvePolygon
                        : geometry.is(Kind::kMultiLineString) ? Kind::kMultiCurve
                        : geometry.is(Kind::kMultiPolygon)    ? Kind::kMultiSurface
                                                              : Kind::kCollection;
    if (curved == Kind::kCollection && !geometry.is(curved)) return geometry;
    for (Geometry& part : geometry.parts) part = with_arcs(std::move(part));
    if (geometry.includes(Kind::kCircularString)) geometry.kind = curved;
    return geometry;
}

double curve_length(const Geometry& geometry) {
    const Positions& points = geometry.points;
    double length = geometry.is(Kind::kLineString) ? length_xy(points) : 0;
    for (std::size_t i = 2; geometry.is(Kind::kCircularString) && i < points.size(); i += 2) {
        const auto arc = Arc::through(points[i - 2], points[i - 1], points[i]);
        length += arc ? arc->radius * std::fabs(arc->sweep) : distance_xy(points[i - 2], points[i]);
    }
    for (const Geometry& part : geometry.parts) length += curve_length(part);
    return length;
}

}  // namespace aerolith::postgis
