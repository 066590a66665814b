#include "extensions/postgis/libraries/geos.h"

#include "common/catching_library.h"
#include "common/stop_point.h"
#include "extensions/postgis/model/arcs.h"

namespace aerolith::postgis {

Geos::Geos() {
    [[maybe_unused]] static const bool is_set_up = [] {
        allow_failures_in_library(GEOSversion());
        GEOS_interruptRegisterCallback(stop_point);
        return true;
    }();
    context_ = GEOS_init_r();
    GEOSContext_setErrorMessageHandler_r(context_, note_error, this);
}

// GEOS calls this from its handler of the exception.
void Geos::note_error(const char* message, void* self) noexcept {
    Geos& geos = *static_cast<Geos*>(self);
    geos.has_failed_ = true;
    geos.exception_ = std::current_exception();
    std::snprintf(geos.message_, sizeof geos.message_, "%s", message);
}

void Geos::raise() {
    has_failed_ = false;
    try {
        if (exception_) std::rethrow_exception(std::exchange(exception_, nullptr));
    } catch (
        const std::
            exception&) {  // NOLINT(bugprone-empty-catch): only a StatementFailure must propagate
    }
    std::string_view message = message_;
    while (message.ends_with('\n')) message.remove_suffix(1);
    fail("GEOS: {}", message);
}

double Geos::in_safe_range(double number) {
    if (!(std::fabs(number) <= kMaxMagnitude))
        fail("{} is out of the range for coordinates and distances in this function", number);
    return std::fabs(number) < 1 / kMaxMagnitude ? 0 * number : number;
}

Geos::Shape Geos::convert_sequence(const Positions& points, bool has_z,
                                   GEOSGeometry* (*create)(GEOSContextHandle_t,
                                                           GEOSCoordSequence*)) {
    auto sequence = make<GEOSCoordSeq_destroy_r>(
        GEOSCoordSeq_create_r, static_cast<unsigned>(points.size()), has_z ? 3u : 2u);
    for (unsigned i = 0; i < points.size(); ++i)
        GEOSCoordSeq_setXYZ_r(context_, sequence.get(), i, in_safe_range(points[i].x),
                              in_safe_range(points[i].y), has_z ? points[i].z : NAN);
    return make(create, sequence.release());
}

Geos::Shape Geos::convert(const Geometry& geometry, bool has_z) {
    const Positions& points = geometry.points;
    switch (geometry.kind) {
        case Kind::kPoint:
            if (points.empty()) return make(GEOSGeom_createEmptyPoint_r);
            if (!has_z) return make(GEOSGeom_createPointFromXY_r, points[0].x, points[0].y);
            return convert_sequence(points, has_z, GEOSGeom_createPoint_r);
        case Kind::kLineString:
            if (points.size() == 1) return convert(geometry.line({points[0], points[0]}), has_z);
            return convert_sequence(points, has_z, GEOSGeom_createLineString_r);
        case Kind::kCircularString:
        case Kind::kCompoundCurve:
        case Kind::kCurvePolygon:
        case Kind::kMultiCurve:
        case Kind::kMultiSurface:
            return convert(linearized(geometry), has_z);
        case Kind::kPolyhedralSurface:
            fail_kind(geometry);
        default:
            break;
    }
    const bool is_polygon = !geometry.is_multi();
    if (is_polygon && geometry.is_empty()) return make(GEOSGeom_createEmptyPolygon_r);
    std::vector<Shape> parts;
    for (const Geometry& part : geometry.parts)
        if (!part.is_empty())
            parts.push_back(is_polygon
                                ? convert_sequence(part.points, has_z, GEOSGeom_createLinearRing_r)
                                : convert(part, has_z));
    std::vector<GEOSGeometry*> released(parts.size());
    std::ranges::transform(parts, released.begin(), [](Shape& part) { return part.release(); });
    const auto count = static_cast<unsigned>(released.size());
    if (is_polygon)
        return make(GEOSGeom_createPolygon_r, released[0], released.data() + 1, count - 1);
    // The collections of Simple Features have the same numbers in GEOS.
    const int type =
        geometry.is(Kind::kTin) ? GEOS_GEOMETRYCOLLECTION : static_cast<int>(geometry.kind);
    return make(GEOSGeom_createCollection_r, type, released.data(), count);
}

Geometry Geos::geometry_of(const GEOSGeometry* shape, const Geometry& model) {
    return convert(
        shape, Geometry{.has_z = model.has_z && call(GEOSHasZ_r, shape) == 1, .srid = model.srid});
}

Geometry Geos::convert(const GEOSGeometry* shape, const Geometry& model) {
    const int type = call(GEOSGeomTypeId_r, shape);
    Geometry result = model.like(type == GEOS_POINT        ? Kind::kPoint
                                 : type <= GEOS_LINEARRING ? Kind::kLineString
                                                           : static_cast<Kind>(type));
    if (result.is_multi()) {
        for (int i = 0, count = call(GEOSGetNumGeometries_r, shape); i < count; ++i)
            result.parts.push_back(convert(call(GEOSGetGeometryN_r, shape, i), model));
    } else if (call(GEOSisEmpty_r, shape)) {
        return result;
    } else if (result.is(Kind::kPolygon)) {
        result.parts.push_back(convert(call(GEOSGetExteriorRing_r, shape), model));
        for (int i = 0, count = call(GEOSGetNumInteriorRings_r, shape); i < count; ++i)
            result.parts.push_back(convert(call(GEOSGetInteriorRingN_r, shape, i), model));
    } else {
        const GEOSCoordSequence* sequence = call(GEOSGeom_getCoordSeq_r, shape);
        unsigned size = 0;
        call(GEOSCoordSeq_getSize_r, sequence, &size);
        result.points.resize(size);
        for (unsigned i = 0; i < size; ++i) {
            Position& position = result.points[i];
            GEOSCoordSeq_getXYZ_r(context_, sequence, i, &position.x, &position.y, &position.z);
            if (!model.has_z) position.z = 0;
        }
    }
    return result;
}

}  // namespace aerolith::postgis
