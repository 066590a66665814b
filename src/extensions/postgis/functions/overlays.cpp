// Set operations, and functions that cut a geometry.
#include "common/stop_point.h"
#include "extensions/postgis/functions/shared.h"
#include "extensions/postgis/model/arcs.h"

namespace aerolith::postgis {
namespace {

/// A grid size that is absent or negative selects full precision.
template <auto exact, auto on_grid>
Geometry overlay(Geos& geos, const Geometry& a, const Geometry& b, OptionalReal grid) {
    const Geometry model = common_system(a, b);
    const Geos::Shape one = geos.shape_of(a), other = geos.shape_of(b);
    return geos.geometry_of((grid.value_or(-1) >= 0 ? geos.make(on_grid, one, other, *grid)
                                                    : geos.make(exact, one, other))
                                .get(),
                            model);
}

Geometry difference(Geos& geos, Geometry a, Geometry b, OptionalReal grid) {
    check_same_srid(a.srid, b.srid);
    return a.is_empty() || b.is_empty()
               ? a
               : overlay<GEOSDifference_r, GEOSDifferencePrec_r>(geos, a, b, grid);
}

template <auto exact, auto on_grid>
Geometry combination(Geos& geos, Geometry a, Geometry b, OptionalReal grid) {
    check_same_srid(a.srid, b.srid);
    return a.is_empty() ? b : b.is_empty() ? a : overlay<exact, on_grid>(geos, a, b, grid);
}

constexpr auto unite = combination<GEOSUnion_r, GEOSUnionPrec_r>;

Geometry unary_union(Geos& geos, Geometry geometry, OptionalReal grid) {
    if (geometry.is_empty()) return geometry;
    return grid.value_or(-1) >= 0 ? geos.apply(GEOSUnaryUnionPrec_r, geometry, *grid)
                                  : geos.apply(GEOSUnaryUnion_r, geometry);
}

OptionalGeometry clip_by_box(Geos& geos, Geometry geometry, const SpatialBox& box) {
    const std::optional<Bounds> bounds = bounds_of(geometry);
    if (!bounds || !bounds->overlaps(box.bounds))
        return Geometry{geometry.kind, false, false, geometry.srid};
    if (box.bounds.contains(*bounds)) return geometry;
    const auto& [low, high] = box.bounds;
    if (low.x == high.x || low.y == high.y) return std::nullopt;
    return geos.apply(GEOSClipByRect_r, geometry, low.x, low.y, high.x, high.y);
}

/// Appends the pieces of `line` on both sides of `cut`, or the line itself unless `cut` is in its interior.
void split_at_position(const Geometry& line, const Position& cut, std::vector<Geometry>& pieces) {
    const Positions& points = line.points;
    for (std::size_t i = 1; i < points.size(); ++i) {
        const Position &a = points[i - 1], &b = points[i];
        const double fraction = nearest_fraction(a, b, cut);
        if (fraction == 0 ||
            (fraction == 1 ? !same_xy(b, cut) || i + 1 == points.size() : side_of(a, b, cut) != 0))
            continue;
        Position middle = between(a, b, fraction);
        middle.x = cut.x, middle.y = cut.y;
        const auto at = points.begin() + static_cast<std::ptrdiff_t>(i);
        pieces.push_back(line.line({points.begin(), at}));
        pieces.back().points.push_back(middle);
        pieces.push_back(line.line({at, points.end()}));
        if (fraction < 1) pieces.back().points.insert(pieces.back().points.begin(), middle);
        return;
    }
    pieces.push_back(line);
}

std::vector<Geometry> split_line(Geos& geos, const Geometry& line, const Geometry& blade) {
    if (blade.is(Kind::kCollection) || blade.kind > Kind::kCollection)
        fail("cannot split a line by a {}", name_of(blade.kind));
    if (blade.dimension() == 0) {
        std::vector<Geometry> pieces{line};
        each_position(blade, [&, work = WorkCounter()](const Position& cut) mutable {
            work.add(line.points.size());
            for (const Geometry& piece : std::exchange(pieces, {}))
                split_at_position(piece, cut, pieces);
        });
        return pieces;
    }
    const Geos::Shape shape = geos.shape_of(line);
    Geos::Shape edge = geos.shape_of(blade);
    if (blade.dimension() == 2) edge = geos.make(GEOSBoundary_r, edge);
    if (geos.call(GEOSRelatePattern_r, shape, edge, "1********"))
        fail("the blade runs along the line");
    return shapes_of(geos.geometry_of(geos.make(GEOSDifference_r, shape, edge).get(), line));
}

std::vector<Geometry> split_polygon(Geos& geos, const Geometry& polygon, const Geometry& blade) {
    if (!blade.is(Kind::kLineString) && !blade.is(Kind::kMultiLineString))
        fail("cannot split a polygon by a {}", name_of(blade.kind));
    const Geos::Shape shape = geos.shape_of(polygon);
    const Geos::Shape edges =
        geos.make(GEOSUnion_r, geos.make(GEOSBoundary_r, shape), geos.shape_of(blade));
    const GEOSGeometry* const inputs[] = {edges.get()};
    std::vector<Geometry> faces =
        shapes_of(geos.geometry_of(geos.make(GEOSPolygonize_r, inputs, 1u).get(), polygon));
    std::erase_if(faces, [&](const Geometry& face) {
        return !geos.call(GEOSContains_r, shape,
                          geos.make(GEOSPointOnSurface_r, geos.shape_of(face)));
    });
    return faces;
}

Geometry split(Geos& geos, const Geometry& geometry, const Geometry& blade) {
    check_same_srid(geometry.srid, blade.srid);
    Geometry pieces = geometry.like(Kind::kCollection);
    pieces.has_m &= blade.dimension() == 0;  // GEOS has no measures
    each_shape(geometry, [&](const Geometry& shape) {
        if (!shape.is(Kind::kLineString) && !shape.is(Kind::kPolygon))
            fail("cannot split a {}", name_of(shape.kind));
        std::ranges::move((shape.dimension() == 1 ? split_line : split_polygon)(geos, shape, blade),
                          std::back_inserter(pieces.parts));
    });
    return pieces;
}

/// Moves the parts on one side of the line x = `wrap`: the left side to the right, or the right side to the left.
Geometry wrap_x(Geos& geos, Geometry geometry, double wrap, double move) {
    const std::optional<Bounds> box = bounds_of(geometry);
    if (!box || move == 0) return geometry;
    if (geometry.is_multi()) {
        for (Geometry& part : geometry.parts) part = wrap_x(geos, std::move(part), wrap, move);
        geometry.has_m = std::ranges::all_of(geometry.parts, &Geometry::has_m);
        if (std::ranges::any_of(geometry.parts, &Geometry::is_multi))
            geometry.kind = Kind::kCollection;
        return geometry;
    }
    const auto move_if_beyond = [&](Geometry& piece) {
        const Bounds bounds = *bounds_of(piece);
        const double middle = (bounds.low.x + bounds.high.x) / 2;
        if (move < 0 ? middle >= wrap : middle <= wrap)
            each_position(piece, [&](Position& p) { p.x += move; });
    };
    if (!(box->low.x < wrap && wrap < box->high.x)) return move_if_beyond(geometry), geometry;
    Geometry blade = geometry.line({{wrap, box->low.y - 1}, {wrap, box->high.y + 1}});
    blade.has_z = false;  // GEOS would average the heights of both lines at a cut
    Geometry pieces = split(geos, geometry, blade);
    std::ranges::for_each(pieces.parts, move_if_beyond);
    return unary_union(geos, std::move(pieces), {});
}

/// Cuts across the longer side, at the vertex that is nearest to the middle, which adds the fewest new vertices.
void subdivide(Call& call, const Geometry& geometry, std::size_t max_points, double grid, int depth,
               PendingRows& rows) {
    constexpr int kMaxCuts = 50;
    if (geometry.is_empty()) return;
    if (geometry.is_multi() && !geometry.is(Kind::kMultiPoint)) {
        for (const Geometry& part : geometry.parts)
            if (depth == 0 || part.dimension() == geometry.dimension())
                subdivide(call, part, max_points, grid, depth, rows);
        return;
    }
    Bounds box = *bounds_of(geometry);
    if (geometry.point_count() <= max_points || depth > kMaxCuts || same_xy(box.low, box.high))
        return rows.push_back({call.value_of(geometry)});
    const int axis = box.high.x - box.low.x > box.high.y - box.low.y ? 0 : 1;
    const double middle = (box.low[axis] + box.high[axis]) / 2;
    double cut = box.low[axis];
    each_position(geometry, [&](const Position& p) {
        if (std::fabs(p[axis] - middle) < std::fabs(cut - middle)) cut = p[axis];
    });
    if (geometry.dimension() < 2 || cut == box.low[axis] || cut == box.high[axis]) cut = middle;
    box.low[1 - axis] -= 1 + std::fabs(box.low[1 - axis]),
        box.high[1 - axis] += 1 + std::fabs(box.high[1 - axis]);
    Geometry rest = geometry;
    for (const bool is_upper : {false, true}) {
        Bounds half = box;
        (is_upper ? half.low : half.high)[axis] = cut;
        const Geometry window = rectangle({.srid = geometry.srid}, half);
        const Geometry piece = intersection(call.geos(), rest, window, grid);
        if (piece.dimension() == geometry.dimension())
            subdivide(call, piece, max_points, grid, depth + 1, rows);
        // A point or a line on the cut belongs to one half only.
        if (!is_upper && geometry.dimension() < 2)
            rest = difference(call.geos(), rest, window, grid);
    }
}

std::unique_ptr<SetSource> subdivided(Call& call, const Geometry& geometry, std::int32_t max_points,
                                      double grid) {
    if (max_points < 5) fail("the maximum number of vertices must be at least 5");
    PendingRows rows;
    subdivide(call, linearized(geometry), static_cast<std::size_t>(max_points), grid, 0, rows);
    return listed_rows(std::move(rows));
}

Geometry node_lines(Geos& geos, const Geometry& geometry) {
    if (geometry.dimension() != 1) fail("only lines can be noded");
    if (geometry.is_empty()) return geometry;
    // Overlapping lines are cut at each of their vertices, but only junctions and the original ends are nodes.
    const Geometry merged = geos.apply(GEOSLineMerge_r, geos.apply(GEOSNode_r, geometry));
    Geometry ends = geometry.like(Kind::kMultiPoint);
    for (const Geometry& line : shapes_of(geometry))
        ends.parts.insert(ends.parts.end(), {line.point(*line.first()), line.point(*line.last())});
    return simplest(merged, split(geos, merged, ends).parts);
}

constexpr Definition kOverlays[] = {
    strict<intersection>(
        "st_intersection(geom1 geometry, geom2 geometry, gridsize float8 = -1) -> geometry"),
    strict<intersection>("st_intersection(text, text) -> geometry"),
    strict<difference>(
        "st_difference(geom1 geometry, geom2 geometry, gridsize float8 = -1) -> geometry"),
    strict<combination<GEOSSymDifference_r, GEOSSymDifferencePrec_r>>(
        "st_symdifference|st_symmetricdifference(geom1 geometry, geom2 geometry, gridsize float8 = "
        "-1) -> geometry"),
    strict<unite>("st_union(geom1 geometry, geom2 geometry; gridsize float8) -> geometry"),
    strict<unite_all>("st_union(geometry[]) -> geometry"),
    strict<unary_union>("st_unaryunion(geometry, gridsize float8 = -1) -> geometry"),
    strict<clip_by_box>("st_clipbybox2d(geom geometry, box box2d) -> geometry"),
    strict<split>("st_split(geom1 geometry, geom2 geometry) -> geometry"),
    strict<wrap_x>("st_wrapx(geom geometry, wrap float8, move float8) -> geometry"),
    strict<node_lines>("st_node(g geometry) -> geometry"),
    row_set<subdivided>("st_subdivide(geom geometry, maxvertices int4 = 256, gridsize float8 = -1) "
                        "-> setof geometry"),
};

}  // namespace

Geometry intersection(Geos& geos, Geometry a, Geometry b, OptionalReal grid) {
    check_same_srid(a.srid, b.srid);
    return b.is_empty()   ? b
           : a.is_empty() ? a
                          : overlay<GEOSIntersection_r, GEOSIntersectionPrec_r>(geos, a, b, grid);
}

OptionalGeometry unite_all(Geos& geos, std::vector<Geometry> geometries, OptionalReal grid) {
    if (geometries.size() <= 1 && !grid)
        return geometries.empty() ? std::nullopt : OptionalGeometry(std::move(geometries[0]));
    Geometry all{.srid = geometries.at(0).srid};
    for (const Geometry& geometry : geometries) all = common_system(all, geometry);
    if (std::ranges::all_of(geometries, &Geometry::is_empty))
        return std::ranges::max(geometries, {}, &Geometry::kind);
    all.parts = std::move(geometries);
    return unary_union(geos, std::move(all), grid);
}

Definitions overlays() {
    return kOverlays;
}

}  // namespace aerolith::postgis
