// Geometries from numbers and from other geometries.
#include <numbers>

#include "extensions/postgis/functions/shared.h"

namespace aerolith::postgis {
namespace {

Geometry make_point(double x, double y, OptionalReal z, OptionalReal m) {
    return {Kind::kPoint, z.has_value(), m.has_value(), 0, {{x, y, z.value_or(0), m.value_or(0)}}};
}

Geometry labelled(Geometry geometry, OptionalInt srid) {
    geometry.srid = clamped_srid(srid.value_or(0));
    return geometry;
}

Geometry point_xy(double x, double y, OptionalInt srid) {
    return labelled(make_point(x, y, {}, {}), srid);
}
Geometry point_xyz(double x, double y, double z, OptionalInt srid) {
    return labelled(make_point(x, y, z, {}), srid);
}
Geometry point_xym(double x, double y, double m, OptionalInt srid) {
    return labelled(make_point(x, y, {}, m), srid);
}
Geometry point_xyzm(double x, double y, double z, double m, OptionalInt srid) {
    return labelled(make_point(x, y, z, m), srid);
}

Geometry make_envelope(double xmin, double ymin, double xmax, double ymax, OptionalInt srid) {
    return labelled(rectangle({}, {{xmin, ymin}, {xmax, ymax}}), srid);
}

Geometry make_polygon(const Geometry& shell, std::optional<std::vector<Geometry>> holes) {
    Geometry polygon = shell.with_parts(Kind::kPolygon, holes.value_or(std::vector<Geometry>()));
    polygon.parts.insert(polygon.parts.begin(), shell);
    for (const Geometry& ring : polygon.parts) {
        require_kind(ring, Kind::kLineString, "a ring");
        check_same_srid(shell.srid, ring.srid);
        if (ring.has_z != shell.has_z || ring.has_m != shell.has_m)
            fail("the rings have different dimensions");
        if (!is_closed(ring, true)) fail("a ring must end at its first point");
    }
    check_structure(polygon);
    return polygon;
}

Geometry polygon_with_srid(const Geometry& shell, std::int32_t srid) {
    return labelled(make_polygon(shell, {}), srid);
}

OptionalGeometry line_of_two(Geometry a, Geometry b) {
    for (const Geometry* each : {&a, &b})
        if (!each->is(Kind::kPoint) && !each->is(Kind::kLineString)) fail_kind(*each);
    return make_line({std::move(a), std::move(b)});
}

OptionalGeometry line_of_points(const Geometry& points) {
    require_kind(points, Kind::kMultiPoint);
    return make_line({points});
}

OptionalGeometry collect_two(OptionalGeometry a, OptionalGeometry b) {
    if (!a || !b) return a ? a : b;
    return collect_all({*std::move(a), *std::move(b)});
}

Geometry tile_envelope(std::int32_t zoom, std::int32_t x, std::int32_t y, const Geometry& world,
                       double margin) {
    const std::optional<Bounds> all = bounds_of(world);
    if (!all || !(all->low.x < all->high.x && all->low.y < all->high.y))
        fail("the bounds must have a width and a height");
    if (margin < -0.5) fail("the margin must be at least -0.5");
    if (zoom < 0 || zoom > 31) fail("the zoom level must be from 0 to 31");
    const double count = std::ldexp(1, zoom), width = (all->high.x - all->low.x) / count,
                 height = (all->high.y - all->low.y) / count;
    if (x < 0 || x >= count || y < 0 || y >= count)
        fail("tile {}/{}/{} does not exist", zoom, x, y);
    Bounds tile{{all->low.x + width * (x - margin),
                 std::max(all->high.y - height * (y + 1.0 + margin), all->low.y)},
                {all->low.x + width * (x + 1.0 + margin),
                 std::min(all->high.y - height * (y - margin), all->high.y)}};
    if (1 + 2 * margin > count) tile.low.x = all->low.x, tile.high.x = all->high.x;
    return rectangle({.srid = world.srid}, tile);
}

/// A tiling of the plane by squares, or by hexagons with two horizontal sides. Cell (0, 0) is at the origin.
template <bool is_hexagonal>
struct Tiling {
    double width() const { return is_hexagonal ? 1.5 * size : size; }
    double height() const {
        return is_hexagonal ? 2 * std::cos(std::numbers::pi / 6) * size : size;
    }

    Geometry cell(std::int64_t column, std::int64_t row, const Position& origin,
                  std::int32_t srid) const {
        const auto i = static_cast<double>(column), j = static_cast<double>(row);
        if (!is_hexagonal)
            return rectangle({.srid = srid},
                             {{origin.x + size * i, origin.y + size * j},
                              {origin.x + size * (i + 1), origin.y + size * (j + 1)}});
        constexpr Position kCorners[] = {{-1, 0},    {-0.5, -0.5}, {0.5, -0.5}, {1, 0},
                                         {0.5, 0.5}, {-0.5, 0.5},  {-1, 0}};
        Positions ring;
        for (const Position& corner : kCorners)
            ring.push_back({origin.x + size * (1.5 * i + corner.x),
                            origin.y + height() * (j + (column % 2 != 0) / 2.0 + corner.y)});
        return Geometry{.srid = srid}.polygon(std::move(ring));
    }

    /// Returns the columns or the rows of the cells whose boxes can overlap an interval.
    std::pair<std::int64_t, std::int64_t> range(double low, double high, int axis,
                                                bool is_odd_column) const {
        const double step = axis == 0 ? width() : height();
        const double first = !is_hexagonal ? std::floor(low / step)
                             : axis == 0   ? std::ceil((low - size) / step)
                                           : std::floor(low / step + 0.5 - is_odd_column / 2.0);
        const double last = std::floor(!is_hexagonal ? high / step
                                       : axis == 0   ? (high + size) / step
                                                     : high / step + 0.5 - is_odd_column / 2.0);
        if (!(std::fabs(first) < 0x1p31 && std::fabs(last) < 0x1p31))
            fail("the cells are too small for these bounds");
        return {static_cast<std::int64_t>(first), static_cast<std::int64_t>(last)};
    }

    double size;
};

template <bool is_hexagonal>
Geometry grid_cell(double size, std::int32_t column, std::int32_t row, const Geometry& origin) {
    return Tiling<is_hexagonal>{size}.cell(column, row, position_of_point(origin), origin.srid);
}

template <bool is_hexagonal>
std::unique_ptr<SetSource> grid_cells(Call& call, double size, const Geometry& area) {
    const std::vector<std::string> names{"geom", "i", "j"};
    const std::optional<Bounds> bounds = bounds_of(area);
    if (!bounds || !(size > 0)) return listed_rows({}, names);
    const Tiling<is_hexagonal> tiling{size};
    const auto columns = tiling.range(bounds->low.x, bounds->high.x, 0, false);
    const std::array rows{tiling.range(bounds->low.y, bounds->high.y, 1, false),
                          tiling.range(bounds->low.y, bounds->high.y, 1, true)};
    auto produce = [=, i = columns.first, j = rows[columns.first % 2 != 0].first, srid = area.srid,
                    type = call.value_of({}).type()](EvalContext&, std::span<const Type>,
                                                     PendingRows& out) mutable -> Result<bool> {
        while (i <= columns.second && out.size() < kVectorSize) {
            out.push_back({stored_value(tiling.cell(i, j, {}, srid), type),
                           Value::int4(static_cast<std::int32_t>(i)),
                           Value::int4(static_cast<std::int32_t>(j))});
            if (++j > rows[i % 2 != 0].second) j = rows[++i % 2 != 0].first;
        }
        return i <= columns.second;
    };
    return produced_rows(produce, names);
}

constexpr Definition kConstructors[] = {
    strict<make_point>("st_makepoint(float8, float8; float8; float8) -> geometry"),
    strict<point_xy>("st_point(float8, float8; srid int4) -> geometry"),
    strict<point_xym>("st_makepointm(float8, float8, float8) -> geometry"),
    strict<point_xyz>("st_pointz(xcoordinate float8, ycoordinate float8, zcoordinate float8, srid "
                      "int4 = 0) -> geometry"),
    strict<point_xym>("st_pointm(xcoordinate float8, ycoordinate float8, mcoordinate float8, srid "
                      "int4 = 0) -> geometry"),
    strict<point_xyzm>("st_pointzm(xcoordinate float8, ycoordinate float8, zcoordinate float8, "
                       "mcoordinate float8, srid int4 = 0) -> geometry"),
    strict<labelled>("st_setsrid(geom geometry, srid int4) -> geometry"),
    strict<make_envelope>("st_makeenvelope(float8, float8, float8, float8, int4 = 0) -> geometry"),
    strict<make_polygon>("st_makepolygon(geometry; geometry[]) -> geometry"),
    strict<polygon_with_srid>("st_polygon(geometry, int4) -> geometry"),
    strict<line_of_two>("st_makeline(geom1 geometry, geom2 geometry) -> geometry"),
    strict<make_line>("st_makeline(geometry[]) -> geometry"),
    strict<line_of_points>("st_linefrommultipoint(geometry) -> geometry"),
    lenient<collect_two>("st_collect(geom1 geometry, geom2 geometry) -> geometry"),
    strict<collect_all>("st_collect(geometry[]) -> geometry"),
    // The default is the square of EPSG:3857.
    strict<tile_envelope>("st_tileenvelope(zoom int4, x int4, y int4, bounds geometry = "
                          "'0102000020110F00000200000093107C45F81B73C193107C45F81B73C193107C45F81B7"
                          "34193107C45F81B7341', margin float8 = 0.0) -> geometry"),
    strict<grid_cell<false>>("st_square(size float8, cell_i int4, cell_j int4, origin geometry = "
                             "'POINT(0 0)') -> geometry"),
    strict<grid_cell<true>>("st_hexagon(size float8, cell_i int4, cell_j int4, origin geometry = "
                            "'POINT(0 0)') -> geometry"),
    row_set<grid_cells<false>>("st_squaregrid(size float8, bounds geometry, OUT geom geometry, OUT "
                               "i int4, OUT j int4) -> setof record"),
    row_set<grid_cells<true>>("st_hexagongrid(size float8, bounds geometry, OUT geom geometry, OUT "
                              "i int4, OUT j int4) -> setof record"),
};

}  // namespace

Geometry common_system(const Geometry& a, const Geometry& b) {
    check_same_srid(a.srid, b.srid);
    return {Kind::kCollection, a.has_z || b.has_z, a.has_m || b.has_m, a.srid};
}

void check_point_count(double count) {
    if (!(count < 1 << 26))
        fail(Error(SqlState::kProgramLimitExceeded, "the result would have too many points"));
}

OptionalGeometry collect_all(std::vector<Geometry> geometries) {
    if (geometries.empty()) return std::nullopt;
    const Geometry model = geometries[0].like(Kind::kCollection);
    for (const Geometry& geometry : geometries) {
        check_same_srid(model.srid, geometry.srid);
        if (geometry.has_z != model.has_z || geometry.has_m != model.has_m)
            fail("cannot collect geometries with different dimensions");
    }
    return collected(model, std::move(geometries));
}

OptionalGeometry make_line(std::vector<Geometry> geometries) {
    OptionalGeometry system;
    Positions points;
    for (const Geometry& geometry : geometries) {
        if (!geometry.is(Kind::kPoint) && !geometry.is(Kind::kLineString) &&
            !geometry.is(Kind::kMultiPoint))
            continue;
        system = common_system(system.value_or(geometry.like(Kind::kPoint)), geometry);
        if (geometry.is(Kind::kLineString) && geometry.first() && !points.empty() &&
            same_xy(points.back(), *geometry.first()))
            points.insert(points.end(), geometry.points.begin() + 1, geometry.points.end());
        else
            each_position(geometry, [&](const Position& position) { points.push_back(position); });
    }
    return system ? OptionalGeometry(system->line(std::move(points))) : std::nullopt;
}

Definitions constructors() {
    return kConstructors;
}

}  // namespace aerolith::postgis
