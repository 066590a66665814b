// The bounding box operators, and the functions of box2d and box3d.
#include "extensions/postgis/functions/shared.h"
#include "types/geometry/shapes.h"

namespace aerolith::postgis {
namespace {

bool same_box(const Bounds& a, const Bounds& b, int axes) {
    return a.contains(b, axes) && b.contains(a, axes);
}
bool boxes_overlap(const Bounds& a, const Bounds& b, int axes) {
    return a.overlaps(b, axes);
}
bool box_contains(const Bounds& a, const Bounds& b, int axes) {
    return a.contains(b, axes);
}
bool box_within(const Bounds& a, const Bounds& b, int axes) {
    return b.contains(a, axes);
}
template <int axis>
bool box_before(const Bounds& a, const Bounds& b, int) {
    return a.high[axis] < b.low[axis];
}
template <int axis>
bool box_after(const Bounds& a, const Bounds& b, int) {
    return a.low[axis] > b.high[axis];
}
template <int axis>
bool box_ends_within(const Bounds& a, const Bounds& b, int) {
    return a.high[axis] <= b.high[axis];
}
template <int axis>
bool box_starts_within(const Bounds& a, const Bounds& b, int) {
    return a.low[axis] >= b.low[axis];
}

/// Empty geometries have no box, and are only the same as each other.
template <bool (*test)(const Bounds&, const Bounds&, int)>
bool in_plane(Stored a, Stored b) {
    if (a.is_empty() || b.is_empty()) return test == same_box && a.is_empty() == b.is_empty();
    return test(a.box().rounded(), b.box().rounded(), 2);
}

/// Compares the boxes in the dimensions that both geometries have. With three axes, a missing Z is 0.
template <bool (*test)(const Bounds&, const Bounds&, int), int axes>
bool in_all_axes(Geometry a, Geometry b) {
    if (a.is_empty() || b.is_empty()) return test == same_box && a.is_empty() == b.is_empty();
    const bool has_z = axes == 3 || (a.has_z && b.has_z), has_m = a.has_m && b.has_m;
    a.set_system(0, has_z, has_m);
    b.set_system(0, has_z, has_m);
    return test(bounds_of(a, true)->rounded(), bounds_of(b, true)->rounded(), axes);
}

double box_distance(Stored a, Stored b) {
    return a.is_empty() || b.is_empty() ? std::numeric_limits<float>::max()
                                        : a.box().rounded().gap_to(b.box().rounded());
}

using OptionalBox = std::optional<SpatialBox>;

template <bool has_z>
SpatialBox flattened(SpatialBox box) {
    for (Position* corner : {&box.bounds.low, &box.bounds.high})
        *corner = {corner->x, corner->y, has_z ? corner->z : 0};
    return box;
}

template <bool has_z>
OptionalBox box_of(const Geometry& geometry) {
    const std::optional<Bounds> bounds = bounds_of(geometry);
    return bounds ? OptionalBox(flattened<has_z>({*bounds, geometry.srid})) : std::nullopt;
}

OptionalBox rounded_box(Stored geometry) {
    return geometry.is_empty() ? std::nullopt : OptionalBox({geometry.box().rounded()});
}
bool has_box(Stored geometry) {
    return !geometry.is_empty() && geometry.kind() != Kind::kPoint;
}

template <bool has_z>
SpatialBox make_box(const Geometry& a, const Geometry& b) {
    check_same_srid(a.srid, b.srid);
    Bounds bounds{position_of_point(a), a.points[0]};
    bounds.add(position_of_point(b));
    return flattened<has_z>({bounds, a.srid});
}

OptionalBox combine_boxes(OptionalBox a, OptionalBox b) {
    if (!a || !b) return a ? a : b;
    a->bounds.add(b->bounds.low);
    a->bounds.add(b->bounds.high);
    return a;
}

template <bool has_z>
OptionalBox combine_box(OptionalBox box, OptionalGeometry geometry) {
    return combine_boxes(box, geometry ? box_of<has_z>(*geometry) : std::nullopt);
}

template <int axis, bool is_max>
double box_side(const SpatialBox& box) {
    const double low = box.bounds.low[axis],
                 high = box.bounds.high[axis];  // ST_Expand can reverse them
    return is_max ? std::max(low, high) : std::min(low, high);
}

/// With one distance, all axes grow by it.
Bounds expanded(Bounds bounds, double dx, OptionalReal dy, OptionalReal dz, OptionalReal dm) {
    const Position by =
        dy ? Position{dx, *dy, dz.value_or(0), dm.value_or(0)} : Position{dx, dx, dx, dx};
    for (int axis = 0; axis < 4; ++axis)
        bounds.low[axis] -= by[axis], bounds.high[axis] += by[axis];
    return bounds;
}

template <bool has_z>
SpatialBox expand_box(const SpatialBox& box, double dx, OptionalReal dy, OptionalReal dz) {
    return flattened<has_z>({expanded(box.bounds, dx, dy, dz, {}), box.srid});
}

Geometry expand(const Geometry& geometry, double dx, OptionalReal dy, OptionalReal dz,
                OptionalReal dm) {
    const std::optional<Bounds> bounds = bounds_of(geometry);
    return bounds ? rectangle(geometry, expanded(*bounds, dx, dy, dz, dm)) : geometry;
}

/// Returns the face of a box that is parallel to the axes `first` and `second`, which it follows in this order.
Geometry box_face(const Geometry& model, const Bounds& box, int first, int second, bool is_high) {
    Positions ring(5, box.low);
    for (Position& corner : ring)
        corner[3 - first - second] = (is_high ? box.high : box.low)[3 - first - second];
    ring[1][first] = ring[2][first] = box.high[first];
    ring[2][second] = ring[3][second] = box.high[second];
    return model.polygon(std::move(ring));
}

template <bool has_z>
Geometry box_shape(const SpatialBox& box) {
    const auto& [low, high] = box.bounds;
    const Geometry model{.has_z = has_z, .srid = static_cast<std::int32_t>(box.srid)};
    const int extents = (low.x != high.x) + (low.y != high.y) + (low.z != high.z);
    if (extents < 2) return extents == 0 ? model.point(low) : model.line({low, high});
    if (extents == 2)
        return low.x == high.x   ? box_face(model, box.bounds, 1, 2, false)
               : low.y == high.y ? box_face(model, box.bounds, 0, 2, false)
                                 : box_face(model, box.bounds, 1, 0, false);
    Geometry solid = model.like(Kind::kPolyhedralSurface);
    for (const auto& [first, second] : {std::pair{1, 0}, {2, 1}, {0, 2}}) {
        solid.parts.push_back(box_face(model, box.bounds, first, second, false));
        solid.parts.push_back(box_face(model, box.bounds, second, first, true));
    }
    return solid;
}

std::string built_in_box(const SpatialBox& box) {
    std::string bytes;
    store_shape(
        Box::of({box.bounds.low.x, box.bounds.low.y}, {box.bounds.high.x, box.bounds.high.y}),
        bytes);
    return bytes;
}

std::optional<std::string> built_in_box_of(const Geometry& geometry) {
    const OptionalBox box = box_of<false>(geometry);
    return box ? std::optional(built_in_box(*box)) : std::nullopt;
}

constexpr Definition kOperators[] = {
    operation<in_plane<boxes_overlap>>("geometry_overlaps(geometry, geometry) -> bool", "&&", "&&"),
    operation<in_plane<same_box>>("geometry_same(geometry, geometry) -> bool", "~=", "~="),
    operation<in_plane<box_contains>>("geometry_contains(geometry, geometry) -> bool", "~", "@"),
    operation<in_plane<box_within>>("geometry_within(geometry, geometry) -> bool", "@", "~"),
    operation<in_plane<box_before<0>>>("geometry_left(geometry, geometry) -> bool", "<<", ">>"),
    operation<in_plane<box_after<0>>>("geometry_right(geometry, geometry) -> bool", ">>", "<<"),
    operation<in_plane<box_before<1>>>("geometry_below(geometry, geometry) -> bool", "<<|", "|>>"),
    operation<in_plane<box_after<1>>>("geometry_above(geometry, geometry) -> bool", "|>>", "<<|"),
    operation<in_plane<box_ends_within<0>>>("geometry_overleft(geometry, geometry) -> bool", "&<"),
    operation<in_plane<box_starts_within<0>>>("geometry_overright(geometry, geometry) -> bool",
                                              "&>"),
    operation<in_plane<box_ends_within<1>>>("geometry_overbelow(geometry, geometry) -> bool",
                                            "&<|"),
    operation<in_plane<box_starts_within<1>>>("geometry_overabove(geometry, geometry) -> bool",
                                              "|&>"),
    operation<in_all_axes<boxes_overlap, 4>>("geometry_overlaps_nd(geometry, geometry) -> bool",
                                             "&&&", "&&&"),
    operation<in_all_axes<same_box, 4>>("geometry_same_nd(geometry, geometry) -> bool",
                                        "~~=", "~~="),
    operation<in_all_axes<box_contains, 4>>("geometry_contains_nd(geometry, geometry) -> bool",
                                            "~~", "@@"),
    operation<in_all_axes<box_within, 4>>("geometry_within_nd(geometry, geometry) -> bool", "@@",
                                          "~~"),
    operation<in_all_axes<boxes_overlap, 3>>("geometry_overlaps_3d(geometry, geometry) -> bool",
                                             "&/&", "&/&"),
    operation<in_all_axes<same_box, 3>>("geometry_same_3d(geometry, geometry) -> bool",
                                        "~==", "~=="),
    operation<in_all_axes<box_contains, 3>>("geometry_contains_3d(geometry, geometry) -> bool",
                                            "@>>", "<<@"),
    operation<in_all_axes<box_within, 3>>("geometry_contained_3d(geometry, geometry) -> bool",
                                          "<<@", "@>>"),
    operation<box_distance>("geometry_distance_box(geometry, geometry) -> float8", "<#>", "<#>"),

    strict<box_of<false>>("box2d(geometry) -> box2d"),
    strict<box_of<true>>("box3d(geometry) -> box3d"),
    strict<flattened<false>>("box2d(box3d) -> box2d"),
    strict<flattened<false>>("box3d(box2d) -> box3d"),
    strict<box_shape<false>>("geometry(box2d) -> geometry"),
    strict<box_shape<true>>("geometry(box3d) -> geometry"),
    strict<built_in_box>("box(box3d) -> box"),
    strict<built_in_box_of>("box(geometry) -> box"),
    strict<rounded_box>("postgis_getbbox(geometry) -> box2d"),
    strict<has_box>("postgis_hasbbox(geometry) -> bool"),
    strict<make_box<false>>("st_makebox2d(geom1 geometry, geom2 geometry) -> box2d"),
    strict<make_box<true>>("st_3dmakebox(geom1 geometry, geom2 geometry) -> box3d"),
    lenient<combine_box<false>>("st_combinebbox(box2d, geometry) -> box2d"),
    lenient<combine_box<true>>("st_combinebbox(box3d, geometry) -> box3d"),
    lenient<combine_boxes>("st_combinebbox(box3d, box3d) -> box3d"),
    strict<box_side<0, false>>("st_xmin(box3d) -> float8"),
    strict<box_side<1, false>>("st_ymin(box3d) -> float8"),
    strict<box_side<2, false>>("st_zmin(box3d) -> float8"),
    strict<box_side<0, true>>("st_xmax(box3d) -> float8"),
    strict<box_side<1, true>>("st_ymax(box3d) -> float8"),
    strict<box_side<2, true>>("st_zmax(box3d) -> float8"),
    strict<expand_box<false>>("st_expand(box box2d, dx float8; dy float8) -> box2d"),
    strict<expand_box<true>>("st_expand(box box3d, dx float8; dy float8, dz float8 = 0) -> box3d"),
    strict<expand>(
        "st_expand(geom geometry, dx float8; dy float8, dz float8 = 0, dm float8 = 0) -> geometry"),
};

}  // namespace

Definitions operators() {
    return kOperators;
}

}  // namespace aerolith::postgis
