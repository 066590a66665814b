// The properties and the parts of a geometry.

#include "extensions/postgis/functions/shared.h"
#include "types/array/array.h"
#include "types/type_parts.h"

namespace aerolith::postgis {
namespace {

std::int32_t srid_of(Stored geometry) {
    return geometry.srid();
}
bool is_empty_value(Stored geometry) {
    return geometry.is_empty();
}
bool is_collection(Stored geometry) {
    return geometry.header().has_members();
}
std::int32_t stored_size(Stored geometry) {
    return static_cast<std::int32_t>(geometry.bytes().size());
}
std::int16_t ordinate_count(Stored geometry) {
    return static_cast<std::int16_t>(geometry.header().ordinates());
}
std::int16_t zm_flag(Stored geometry) {
    return static_cast<std::int16_t>(geometry.header().has_z * 2 + geometry.header().has_m);
}
std::string sql_mm_type(Stored geometry) {
    return fmt::format("ST_{}", name_of(geometry.kind()));
}
bool has_arc(const Geometry& geometry) {
    return geometry.includes(Kind::kCircularString);
}
std::int32_t count_points(const Geometry& geometry) {
    return static_cast<std::int32_t>(geometry.point_count());
}

std::string ogc_type(Stored geometry) {
    const Geometry header = geometry.header();
    return with_ascii_upper(name_of(header.kind)) + (header.has_m && !header.has_z ? "M" : "");
}

template <int axis>
OptionalReal ordinate(const Geometry& point) {
    require_kind(point, Kind::kPoint);
    if (point.is_empty() || (axis == 2 && !point.has_z) || (axis == 3 && !point.has_m))
        return std::nullopt;
    return point.points[0][axis];
}

bool is_closed_shape(const Geometry& geometry) {
    if (geometry.is_empty()) return false;
    if (geometry.is(Kind::kPolyhedralSurface) || geometry.is(Kind::kTin))
        return encloses_volume(geometry);
    if (geometry.has_points() || geometry.is(Kind::kCompoundCurve))
        return is_closed(geometry, true);
    return std::ranges::all_of(geometry.parts, is_closed_shape);
}

std::int32_t topological_dimension(const Geometry& geometry) {
    int greatest = geometry.is(Kind::kPolyhedralSurface) && encloses_volume(geometry)
                       ? 3
                       : geometry.dimension();
    for (std::size_t i = 0; geometry.is(Kind::kCollection) && i < geometry.parts.size(); ++i)
        greatest = std::max(greatest, topological_dimension(geometry.parts[i]));
    return greatest;
}

bool is_single_surface(const Geometry& geometry) {
    return !geometry.is_multi() && geometry.dimension() == 2;
}
bool is_single_curve(const Geometry& geometry) {
    return !geometry.is_multi() && geometry.dimension() == 1;
}

OptionalInt count_curve_points(const Geometry& geometry) {
    return is_single_curve(geometry) ? OptionalInt(count_points(geometry)) : std::nullopt;
}

std::int32_t count_rings(const Geometry& geometry) {
    std::size_t count = 0;
    each_shape(geometry, [&](const Geometry& shape) {
        count += is_single_surface(shape) ? shape.parts.size() : 0;
    });
    return static_cast<std::int32_t>(count);
}

std::int32_t count_members(const Geometry& geometry) {
    return geometry.is_empty()      ? 0
           : geometry.has_members() ? static_cast<std::int32_t>(geometry.parts.size())
                                    : 1;
}

OptionalInt count_patches(const Geometry& geometry) {
    return geometry.is(Kind::kPolyhedralSurface) ? OptionalInt(count_members(geometry))
                                                 : std::nullopt;
}

OptionalInt count_holes(const Geometry& geometry) {
    return is_single_surface(geometry) ? OptionalInt(std::max(count_rings(geometry) - 1, 0))
                                       : std::nullopt;
}

OptionalGeometry part_at(const Geometry& geometry, std::int64_t index) {
    return index >= 0 && index < std::ssize(geometry.parts)
               ? OptionalGeometry(geometry.parts[static_cast<std::size_t>(index)])
               : std::nullopt;
}

OptionalGeometry nth_member(const Geometry& geometry, std::int32_t number) {
    if (geometry.is_empty()) return std::nullopt;
    if (geometry.is_multi()) return part_at(geometry, number - 1L);
    return number == 1 ? OptionalGeometry(geometry) : std::nullopt;
}

OptionalGeometry nth_patch(const Geometry& geometry, std::int32_t number) {
    return geometry.is(Kind::kPolyhedralSurface) ? nth_member(geometry, number) : std::nullopt;
}

OptionalGeometry exterior_ring(const Geometry& geometry) {
    return is_single_surface(geometry)
               ? OptionalGeometry(part_at(geometry, 0).value_or(geometry.line({})))
               : std::nullopt;
}

OptionalGeometry nth_hole(const Geometry& geometry, std::int32_t number) {
    return is_single_surface(geometry) && number > 0 ? part_at(geometry, number) : std::nullopt;
}

Geometry all_points(const Geometry& geometry) {
    Geometry points = geometry.like(Kind::kMultiPoint);
    each_position(geometry, [&](const Position& position) {
        points.parts.push_back(geometry.point(position));
    });
    return points;
}

/// A negative number counts from the end.
OptionalGeometry nth_point(const Geometry& geometry, std::int32_t number) {
    const std::int64_t wanted =
        number < 0 ? count_points(geometry) + std::int64_t{number} : number - 1L;
    OptionalGeometry found;
    std::int64_t index = 0;
    if (is_single_curve(geometry))
        each_position(geometry, [&](const Position& position) {
            if (index++ == wanted) found = geometry.point(position);
        });
    return found;
}

OptionalGeometry start_point(const Geometry& geometry) {
    return geometry.first() ? OptionalGeometry(geometry.point(*geometry.first())) : std::nullopt;
}

OptionalGeometry end_point(const Geometry& geometry) {
    return nth_point(geometry, -1);
}

template <bool is_clockwise>
bool has_orientation(const Geometry& geometry) {
    Geometry oriented = geometry;
    orient(oriented, is_clockwise);
    std::string before, after;
    Stored::encode(geometry, before);
    Stored::encode(oriented, after);
    return before == after;
}

Geometry boundary(const Geometry& geometry) {
    if (geometry.dimension() == 0 && !geometry.is(Kind::kCollection))
        return geometry.like(geometry.kind);
    std::vector<Geometry> parts;
    if (geometry.dimension() == 1 && !geometry.is(Kind::kCollection)) {
        // The mod-2 rule: an end belongs to the boundary if an odd number of curves has it.
        WorkCounter work;
        each_shape(geometry, [&](const Geometry& curve) {
            for (const Position* end : {curve.first(), curve.last()}) {
                work.add(parts.size());
                if (end && std::erase_if(parts, [&](const Geometry& point) {
                               return point.points[0] == *end;
                           }) == 0)
                    parts.push_back(geometry.point(*end));
            }
        });
        return geometry.with_parts(Kind::kMultiPoint, std::move(parts));
    }
    for (const Geometry& part : geometry.parts)
        parts.push_back(geometry.is_multi() ? boundary(part) : part);
    if (geometry.is(Kind::kCurvePolygon))
        return geometry.with_parts(Kind::kMultiCurve, std::move(parts));
    if (geometry.is(Kind::kPolygon) && geometry.is_empty())
        return geometry.like(Kind::kMultiLineString);
    return homogenized(geometry.with_parts(Kind::kCollection, std::move(parts)));
}

Geometry envelope(const Geometry& geometry) {
    const std::optional<Bounds> bounds = bounds_of(geometry);
    if (!bounds) return geometry;
    const Geometry flat{.srid = geometry.srid};
    if (same_xy(bounds->low, bounds->high)) return flat.point(bounds->low);
    if (bounds->low.x == bounds->high.x || bounds->low.y == bounds->high.y)
        return flat.line({bounds->low, bounds->high});
    return rectangle(flat, *bounds);
}

Geometry bounding_diagonal(const Geometry& geometry) {
    const std::optional<Bounds> bounds = bounds_of(geometry);
    return geometry.line(bounds ? Positions{bounds->low, bounds->high} : Positions());
}

void summarize(const Geometry& geometry, std::size_t depth, bool is_geography, std::string& out) {
    const bool is_tiny =
        geometry.is(Kind::kPoint) || (geometry.point_count() <= 2 && geometry.parts.size() <= 1 &&
                                      geometry.dimension() == (geometry.point_count() == 2));
    const bool has_box =
        depth == 0 && !geometry.is_empty() && !(is_tiny && !geometry.is(Kind::kCollection));
    out += fmt::format("{:{}}{}[{}{}{}{}{}]", "", 2 * depth, name_of(geometry.kind),
                       geometry.has_z ? "Z" : "", geometry.has_m ? "M" : "", has_box ? "B" : "",
                       is_geography ? "G" : "", geometry.srid != 0 ? "S" : "");
    const std::size_t count = geometry.parts.size();
    if (geometry.has_points() || geometry.is(Kind::kTriangle)) {
        if (!geometry.is(Kind::kPoint))
            out += fmt::format(" with {} points", geometry.point_count());
        return;
    }
    out += fmt::format(" with {} {}{}{}", count, geometry.has_members() ? "element" : "ring",
                       count == 1 ? "" : "s", count > 0 ? ":" : "");
    for (std::size_t i = 0; i < count; ++i) {
        out += '\n';
        if (geometry.has_members())
            summarize(geometry.parts[i], depth + 1, is_geography, out);
        else
            out += fmt::format("   ring {} has {} points", i, geometry.parts[i].points.size());
    }
}

template <bool is_geography>
std::string summary(const Geometry& geometry) {
    std::string out;
    summarize(geometry, 0, is_geography, out);
    return out;
}

/// Collects rows of the type geometry_dump.
struct Dump {
    void add(const Geometry& geometry) {
        ArrayBuilder numbers(type_oid::kInt4);
        for (const std::int32_t number : path) numbers.add(Datum::of(number));
        rows.push_back(
            {numbers.to_value({type_info(type_oid::kInt4).array}), call.value_of(geometry)});
    }
    /// Calls `each` with the number of an item, counted from 1, at the end of the path.
    void descend(std::size_t count, auto each) {
        path.push_back(0);
        for (std::size_t i = 0; i < count; ++i) ++path.back(), each(i);
        path.pop_back();
    }
    void add_members(const Geometry& geometry) {
        if (!geometry.has_members()) return add(geometry);
        descend(geometry.parts.size(), [&](std::size_t i) { add_members(geometry.parts[i]); });
    }
    /// Adds each run of `run` positions: the points or the segments.
    void add_runs(const Geometry& geometry, std::size_t run) {
        const Positions& points = geometry.points;
        descend(geometry.parts.size(), [&](std::size_t i) { add_runs(geometry.parts[i], run); });
        if (points.size() < run || (run == 2 && !geometry.is(Kind::kLineString))) return;
        descend(points.size() - run + 1, [&](std::size_t i) {
            add(run == 1 ? geometry.point(points[i]) : geometry.line({points[i], points[i + 1]}));
        });
    }

    Call& call;
    std::vector<std::int32_t> path = {};
    PendingRows rows = {};
};

std::unique_ptr<SetSource> dump_members(Call& call, const Geometry& geometry) {
    Dump dump{call};
    if (!geometry.is_empty()) dump.add_members(geometry);
    return listed_rows(std::move(dump.rows));
}

template <std::size_t run>
std::unique_ptr<SetSource> dump_runs(Call& call, const Geometry& geometry) {
    Dump dump{call};
    dump.add_runs(geometry, run);
    return listed_rows(std::move(dump.rows));
}

std::unique_ptr<SetSource> dump_rings(Call& call, const Geometry& polygon) {
    require_kind(polygon, Kind::kPolygon);
    Dump dump{call, {0}};
    for (const Geometry& ring : polygon.parts)
        dump.add(polygon.polygon(ring.points)), ++dump.path[0];
    return listed_rows(std::move(dump.rows));
}

constexpr Definition kAccessors[] = {
    strict<srid_of>("st_srid($) -> int4", kBothTypes),
    strict<is_empty_value>("st_isempty(geometry) -> bool"),
    strict<is_collection>("st_iscollection(geometry) -> bool"),
    strict<stored_size>("st_memsize(geometry) -> int4"),
    strict<ordinate_count>("st_ndims|st_coorddim(geometry) -> int2"),
    strict<zm_flag>("st_zmflag(geometry) -> int2"),
    strict<ogc_type>("geometrytype($) -> text", kBothTypes),
    strict<sql_mm_type>("st_geometrytype(geometry) -> text"),
    strict<has_arc>("st_hasarc(geometry) -> bool"),
    strict<ordinate<0>>("st_x(geometry) -> float8"),
    strict<ordinate<1>>("st_y(geometry) -> float8"),
    strict<ordinate<2>>("st_z(geometry) -> float8"),
    strict<ordinate<3>>("st_m(geometry) -> float8"),
    strict<is_closed_shape>("st_isclosed(geometry) -> bool"),
    strict<topological_dimension>("st_dimension(geometry) -> int4"),
    strict<count_points>("st_npoints(geometry) -> int4"),
    strict<count_curve_points>("st_numpoints(geometry) -> int4"),
    strict<count_rings>("st_nrings(geometry) -> int4"),
    strict<count_members>("st_numgeometries(geometry) -> int4"),
    strict<count_patches>("st_numpatches(geometry) -> int4"),
    strict<count_holes>("st_numinteriorrings|st_numinteriorring(geometry) -> int4"),
    strict<nth_member>("st_geometryn(geometry, int4) -> geometry"),
    strict<nth_patch>("st_patchn(geometry, int4) -> geometry"),
    strict<exterior_ring>("st_exteriorring(geometry) -> geometry"),
    strict<nth_hole>("st_interiorringn(geometry, int4) -> geometry"),
    strict<all_points>("st_points(geometry) -> geometry"),
    strict<nth_point>("st_pointn(geometry, int4) -> geometry"),
    strict<start_point>("st_startpoint(geometry) -> geometry"),
    strict<end_point>("st_endpoint(geometry) -> geometry"),
    strict<has_orientation<true>>("st_ispolygoncw(geometry) -> bool"),
    strict<has_orientation<false>>("st_ispolygonccw(geometry) -> bool"),
    strict<boundary>("st_boundary(geometry) -> geometry"),
    strict<envelope>("st_envelope(geometry) -> geometry"),
    strict<bounding_diagonal>("st_boundingdiagonal(geom geometry, fits bool = false) -> geometry"),
    strict<summary<false>>("st_summary(geometry) -> text"),
    strict<summary<true>>("st_summary(geography) -> text"),
    row_set<dump_members>("st_dump(geometry) -> setof geometry_dump"),
    row_set<dump_runs<1>>("st_dumppoints(geometry) -> setof geometry_dump"),
    row_set<dump_runs<2>>("st_dumpsegments(geometry) -> setof geometry_dump"),
    row_set<dump_rings>("st_dumprings(geometry) -> setof geometry_dump"),
};

}  // namespace

const Position& position_of_point(const Geometry& point) {
    require_kind(point, Kind::kPoint);
    if (point.is_empty()) fail("the point must not be empty");
    return point.points[0];
}

Definitions accessors() {
    return kAccessors;
}

}  // namespace aerolith::postgis
