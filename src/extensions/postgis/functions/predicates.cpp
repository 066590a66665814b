// Spatial relationships and validity, computed by GEOS.
#include <unordered_map>
#include "extensions/postgis/functions/shared.h"
#include "types/type_parts.h"

namespace aerolith::postgis {
namespace {

using PlainTest = char (*)(GEOSContextHandle_t, const GEOSGeometry*, const GEOSGeometry*);
using PreparedTest = char (*)(GEOSContextHandle_t, const GEOSPreparedGeometry*,
                              const GEOSGeometry*);

/// The converted arguments of a batch of rows. A constant, or a row of a join, is converted and indexed once.
class BatchShapes {
  public:
    const Geos::Shape& shape(Geos& geos, Stored stored) { return find(geos, stored).shape; }
    const Geos::Prepared& prepared(Geos& geos, Stored stored) {
        Converted& converted = find(geos, stored);
        if (!converted.prepared)
            converted.prepared =
                geos.make<GEOSPreparedGeom_destroy_r>(GEOSPrepare_r, converted.shape);
        return converted.prepared;
    }
    bool contains(Stored stored) const { return shapes_.contains(stored.bytes().data()); }
    /// Call before each row. It may evict all shapes but those of the previous row.
    void limit_memory() {
        constexpr std::size_t kMaxBytes = 16 << 20;
        if (bytes_ <= kMaxBytes) return;
        std::erase_if(shapes_, [&](const auto& each) { return each.second.last_use + 2 < uses_; });
        bytes_ = 0;
    }

  private:
    struct Converted {
        Geos::Shape shape;
        Geos::Prepared prepared;
        std::size_t last_use = 0;
    };

    Converted& find(Geos& geos, Stored stored) {
        Converted& converted = shapes_[stored.bytes().data()];
        converted.last_use = uses_++;
        if (!converted.shape) {
            converted.shape = geos.shape_of(stored.decode());
            bytes_ += stored.bytes().size();
        }
        return converted;
    }

    std::unordered_map<const char*, Converted> shapes_;  // by their address in the batch's vectors
    std::size_t bytes_ = 0;  // of the values that were converted since the last eviction
    std::size_t uses_ = 0;
};

/// A point is always tested by locating it in the other shape. The other tests of GEOS round differently near an edge,
/// so the answer would otherwise depend on the preceding rows.
bool test_shapes(Call& call, Stored a, Stored b, PlainTest plain, PreparedTest prepared,
                 bool is_symmetric) {
    auto& shapes = call.kept<BatchShapes>();
    Geos& geos = call.geos();
    shapes.limit_memory();
    if (!prepared || a.kind() >= Kind::kCollection || b.kind() >= Kind::kCollection)
        return geos.call(plain, shapes.shape(geos, a), shapes.shape(geos, b));
    const auto gain = [&](Stored shape) {
        return std::tuple(shape.kind() != Kind::kPoint, shapes.contains(shape),
                          shape.bytes().size());
    };
    if (is_symmetric && gain(b) > gain(a)) std::swap(a, b);
    return geos.call(prepared, shapes.prepared(geos, a), shapes.shape(geos, b));
}

bool is_point_and_area(Stored point, Stored area) {
    return point.kind() == Kind::kPoint && area.is_polygonal();
}

/// Returns whether the geometries can have a common point.
bool can_meet(Stored a, Stored b) {
    check_same_srid(a.srid(), b.srid());
    return !a.is_empty() && !b.is_empty() && a.box().overlaps(b.box());
}

bool intersects(Call& call, Stored a, Stored b) {
    if (!can_meet(a, b)) return false;
    if (a.kind() == Kind::kPoint) std::swap(a, b);
    if (is_point_and_area(b, a)) return a.locate(b.box().low) != PointLocation::kOutside;
    return test_shapes(call, a, b, GEOSIntersects_r, GEOSPreparedIntersects_r, true);
}

bool is_disjoint(Call& call, Stored a, Stored b) {
    return !intersects(call, a, b);
}

template <PlainTest plain>
bool meets_as(Call& call, Stored a, Stored b) {
    return can_meet(a, b) && test_shapes(call, a, b, plain, nullptr, false);
}

char contains_properly_plain(GEOSContextHandle_t context, const GEOSGeometry* a,
                             const GEOSGeometry* b) {
    return GEOSRelatePattern_r(context, a, b, "T**FF*FF*");
}

/// A polygon encloses a point whose location is at least `least`.
template <PlainTest plain, PreparedTest prepared, PointLocation least = PointLocation::kInside>
bool encloses(Call& call, Stored a, Stored b) {
    if (!can_meet(a, b) || !a.box().contains(b.box())) return false;
    if (is_point_and_area(b, a)) return a.locate(b.box().low) >= least;
    return test_shapes(call, a, b, plain, prepared, false);
}

constexpr auto contains = encloses<GEOSContains_r, GEOSPreparedContains_r>;
constexpr auto covers = encloses<GEOSCovers_r, GEOSPreparedCovers_r, PointLocation::kBoundary>;

template <auto test>
bool converse(Call& call, Stored a, Stored b) {
    return test(call, b, a);
}

template <auto test>
bool of_texts(Call& call, const Geometry& a, const Geometry& b) {
    std::string one, other;
    Stored::encode(a, one);
    Stored::encode(b, other);
    Call fresh(call.context, {}, nullptr);  // must not outlive the strings
    return test(fresh, Stored(one), Stored(other));
}

bool is_identical(Stored a, Stored b) {
    return a.bytes() == b.bytes();
}

bool is_equal(Call& call, Stored a, Stored b) {
    if (!can_meet(a, b)) return a.is_empty() && b.is_empty();
    return is_identical(a, b) || test_shapes(call, a, b, GEOSEquals_r, nullptr, false);
}

std::string taken_text(Geos& geos, char* text) {
    return geos.own<GEOSFree_r>(text).get();
}

std::string relate(Geos& geos, const Geometry& a, const Geometry& b, OptionalInt boundary_rule) {
    check_same_srid(a.srid, b.srid);
    return taken_text(geos,
                      geos.call(GEOSRelateBoundaryNodeRule_r, geos.shape_of(a), geos.shape_of(b),
                                boundary_rule.value_or(GEOSRELATE_BNR_OGC)));
}

bool matches_pattern(Geos& geos, std::string_view matrix, std::string_view pattern) {
    if (matrix.size() != 9 || pattern.size() != 9)
        fail("an intersection matrix and its pattern must have 9 characters");
    return geos.call(GEOSRelatePatternMatch_r, std::string(matrix).c_str(),
                     with_ascii_upper(pattern).c_str());
}

bool relates_as(Geos& geos, const Geometry& a, const Geometry& b, std::string_view pattern) {
    return matches_pattern(geos, relate(geos, a, b, {}), pattern);
}

bool is_simple(Geos& geos, const Geometry& geometry) {
    return geometry.is_empty() || geos.call(GEOSisSimple_r, geos.shape_of(geometry));
}

bool is_ring(Geos& geos, const Geometry& line) {
    if (line.is_empty()) return false;
    if (line.is_multi() || line.dimension() != 1) fail_kind(line);
    return geos.call(GEOSisRing_r, geos.shape_of(line));
}

struct Invalidity {
    std::string reason;
    OptionalGeometry location;
};

std::optional<Invalidity> find_invalidity(Geos& geos, const Geometry& geometry, OptionalInt flags) {
    std::optional<Invalidity> found;
    each_position(geometry, [&](const Position& p) {
        if (!found && !(std::isfinite(p.x) && std::isfinite(p.y)))
            found = {"Invalid Coordinate", Geometry().point(p)};
    });
    if (found) return found;
    Result<Geos::Shape> shape = caught([&] { return geos.shape_of(geometry); });
    if (!shape.ok()) return Invalidity{shape.error().message()};
    char* reason = nullptr;
    GEOSGeometry* location = nullptr;
    if (geos.call(GEOSisValidDetail_r, *shape, flags.value_or(0), &reason, &location))
        return std::nullopt;
    const Geos::Shape owned = geos.own(location);
    return Invalidity{taken_text(geos, reason),
                      geos.geometry_of(location, Geometry{.has_z = geometry.has_z})};
}

bool is_valid(Call& call, const Geometry& geometry, OptionalInt flags) {
    const std::optional<Invalidity> found = find_invalidity(call.geos(), geometry, flags);
    if (const Position* at =
            found && !flags && found->location ? found->location->first() : nullptr)
        call.notice(fmt::format("{} at or near point {} {}", found->reason, at->x, at->y));
    return !found;
}

std::string invalidity_reason(Geos& geos, const Geometry& geometry, OptionalInt flags) {
    const std::optional<Invalidity> found = find_invalidity(geos, geometry, flags);
    if (!found || flags || !found->location) return found ? found->reason : "Valid Geometry";
    const Position* at = found->location->first();
    if (!at) return found->reason;
    return fmt::format("{}[{:.15g} {:.15g}{}]", found->reason, at->x, at->y,
                       found->location->has_z ? fmt::format(" {:.15g}", at->z) : "");
}

Fields invalidity_detail(Call& call, const Geometry& geometry, OptionalInt flags) {
    const std::optional<Invalidity> found = find_invalidity(call.geos(), geometry, flags);
    return {{"valid", Value::boolean(!found)},
            {"reason", found ? Value::of<std::string_view>({type_oid::kVarchar}, found->reason)
                             : Value::null({type_oid::kVarchar})},
            {"location", found && found->location ? call.value_of(*found->location)
                                                  : Value::null(call.value_of({}).type())}};
}

constexpr Definition kPredicates[] = {
    strict<intersects>("st_intersects|_st_intersects(geom1 geometry, geom2 geometry) -> bool"),
    strict<is_disjoint>("st_disjoint(geom1 geometry, geom2 geometry) -> bool"),
    strict<contains>("st_contains|_st_contains(geom1 geometry, geom2 geometry) -> bool"),
    strict<converse<contains>>("st_within|_st_within(geom1 geometry, geom2 geometry) -> bool"),
    strict<covers>("st_covers|_st_covers(geom1 geometry, geom2 geometry) -> bool"),
    strict<converse<covers>>("st_coveredby|_st_coveredby(geom1 geometry, geom2 geometry) -> bool"),
    strict<encloses<contains_properly_plain, GEOSPreparedContainsProperly_r>>(
        "st_containsproperly|_st_containsproperly(geom1 geometry, geom2 geometry) -> bool"),
    strict<meets_as<GEOSTouches_r>>(
        "st_touches|_st_touches(geom1 geometry, geom2 geometry) -> bool"),
    strict<meets_as<GEOSCrosses_r>>(
        "st_crosses|_st_crosses(geom1 geometry, geom2 geometry) -> bool"),
    strict<meets_as<GEOSOverlaps_r>>(
        "st_overlaps|_st_overlaps(geom1 geometry, geom2 geometry) -> bool"),
    strict<is_equal>("st_equals|_st_equals|equals(geom1 geometry, geom2 geometry) -> bool"),
    strict<is_identical>("st_orderingequals(geom1 geometry, geom2 geometry) -> bool"),
    strict<of_texts<intersects>>("st_intersects(text, text) -> bool"),
    strict<of_texts<covers>>("st_covers(text, text) -> bool"),
    strict<of_texts<converse<covers>>>("st_coveredby(text, text) -> bool"),
    strict<relate>("st_relate(geom1 geometry, geom2 geometry; int4) -> text"),
    strict<relates_as>("st_relate(geom1 geometry, geom2 geometry, text) -> bool"),
    strict<matches_pattern>("st_relatematch(text, text) -> bool"),
    strict<is_simple>("st_issimple(geometry) -> bool"),
    strict<is_ring>("st_isring(geometry) -> bool"),
    strict<is_valid>("st_isvalid(geometry; int4) -> bool"),
    strict<invalidity_reason>("st_isvalidreason(geometry; int4) -> text"),
    strict<invalidity_detail>("st_isvaliddetail(geom geometry, flags int4 = 0) -> valid_detail"),
};

}  // namespace

Definitions predicates() {
    return kPredicates;
}

}  // namespace aerolith::postgis
