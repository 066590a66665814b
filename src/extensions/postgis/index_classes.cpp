#include "catalog/spatial/spatial_class.h"
#include "extensions/postgis/functions/shared.h"
#include "extensions/postgis/model/sphere.h"
#include "extensions/postgis/parts.h"
#include "types/geometry/shapes.h"

namespace aerolith::postgis {
namespace {

constexpr Extent kEmptyExtent{.axes = 2, .is_empty = true};

Extent box_extent(const Bounds& box) {
    return points_extent(
        std::array{aerolith::Point{box.low.x, box.low.y}, aerolith::Point{box.high.x, box.high.y}});
}

Extent geometry_extent(Oid, std::string_view bytes) {
    return Stored(bytes).is_empty() ? kEmptyExtent : box_extent(Stored(bytes).box());
}

/// The operators round both boxes to single precision. The index stores exact boxes, so that all points have one size
/// class, and the operand covers both roundings.
Extent geometry_operand_extent(Oid, std::string_view bytes) {
    if (Stored(bytes).is_empty()) return kEmptyExtent;
    Bounds box = Stored(bytes).box();
    for (int axis = 0; axis < 2; ++axis) {
        if (std::isfinite(box.low[axis])) box.low[axis] -= std::fabs(box.low[axis]) * 0x1p-21;
        if (std::isfinite(box.high[axis])) box.high[axis] += std::fabs(box.high[axis]) * 0x1p-21;
    }
    return box_extent(box);
}

/// Projects the geocentric box onto the plane of the meridians 160 E and 20 W, in metres. A linear map has no special cases
/// at the poles or the antimeridian, and never lengthens a distance. It compresses the surroundings of those meridians,
/// which are nearly all ocean.
Extent geography_extent(Oid, std::string_view bytes) {
    constexpr double kCosine = 0.9396926207859084, kSine = 0.3420201433256687;  // of 20 degrees
    const std::optional<Bounds> box = geocentric_bounds(Stored(bytes).decode());
    if (!box) return kEmptyExtent;
    const auto corner = [](double x, double y, double z) {
        return Position{(kCosine * x - kSine * y) * kMinEarthRadius, z * kMinEarthRadius};
    };
    return box_extent({corner(box->low.x, box->high.y, box->low.z),
                       corner(box->high.x, box->low.y, box->high.z)});
}

/// Single precision rounds each side of a geocentric box by up to 0.4 m.
Extent geography_operand_extent(Oid type, std::string_view bytes) {
    const Extent extent = geography_extent(type, bytes);
    return extent.is_empty ? extent : widened(extent, 2);
}

constexpr SpatialCall meeting(std::string_view name, bool has_distance = false) {
    return {name, SpatialTest::kOverlaps, SpatialTest::kOverlaps, has_distance};
}

/// Empty geometries satisfy these calls with each other.
constexpr SpatialCall equality(std::string_view name) {
    return {name, SpatialTest::kWithin, SpatialTest::kWithin};
}

using enum SpatialTest;

// An exclusion constraint looks for the name of its operator.
constexpr SpatialCall kGeometryCalls[] = {meeting("&&"),
                                          meeting("geometry_overlaps"),
                                          meeting("geometry_contains"),
                                          meeting("geometry_within"),
                                          meeting("geometry_overlaps_nd"),
                                          meeting("geometry_contains_nd"),
                                          meeting("geometry_within_nd"),
                                          meeting("geometry_overlaps_3d"),
                                          meeting("geometry_contains_3d"),
                                          meeting("geometry_contained_3d"),
                                          meeting("st_intersects"),
                                          meeting("st_3dintersects"),
                                          meeting("st_contains"),
                                          meeting("st_containsproperly"),
                                          meeting("st_within"),
                                          meeting("st_covers"),
                                          meeting("st_coveredby"),
                                          meeting("st_touches"),
                                          meeting("st_crosses"),
                                          meeting("st_overlaps"),
                                          meeting("st_dwithin", true),
                                          meeting("st_dfullywithin", true),
                                          meeting("st_3ddwithin", true),
                                          meeting("st_3ddfullywithin", true),
                                          equality("~="),
                                          equality("geometry_same"),
                                          equality("geometry_same_nd"),
                                          equality("geometry_same_3d"),
                                          equality("st_equals"),
                                          equality("st_orderingequals"),
                                          {"geometry_left", kLeft, kRight},
                                          {"geometry_overleft", kLeft, kRight},
                                          {"geometry_right", kRight, kLeft},
                                          {"geometry_overright", kRight, kLeft},
                                          {"geometry_below", kBelow, kAbove},
                                          {"geometry_overbelow", kBelow, kAbove},
                                          {"geometry_above", kAbove, kBelow},
                                          {"geometry_overabove", kAbove, kBelow}};

constexpr SpatialCall kGeographyCalls[] = {
    meeting("&&"),        meeting("geography_overlaps"), meeting("st_intersects"),
    meeting("st_covers"), meeting("st_coveredby"),       meeting("st_dwithin", true)};

constexpr SpatialClass kGeometryClass{.extent = geometry_extent,
                                      .calls = kGeometryCalls,
                                      .distance = "geometry_distance_centroid",
                                      .operand_extent = geometry_operand_extent};
constexpr SpatialClass kGeographyClass{.extent = geography_extent,
                                       .calls = kGeographyCalls,
                                       .distance = "geography_distance_knn",
                                       .operand_extent = geography_operand_extent};

}  // namespace

const SpatialClass& index_class(bool is_geography) {
    return is_geography ? kGeographyClass : kGeometryClass;
}

}  // namespace aerolith::postgis
