// The type site: a point with functions of its own, which a GiST index supports.
#include "session/feature.h"
#include "catalog/spatial/spatial_class.h"
#include "extensions/support/definitions.h"
#include "types/behaviours.h"
#include "types/geometry/shapes.h"

namespace aerolith {
namespace {

double site_distance(std::string_view left, std::string_view right) {
    const Point a = load_shape<Point>(left), b = load_shape<Point>(right);
    return std::hypot(a.x - b.x, a.y - b.y);
}

bool site_near(std::string_view left, std::string_view right, double distance) {
    return site_distance(left, right) <= distance;
}

bool site_same(std::string_view left, std::string_view right) {
    return site_near(left, right, 0);
}

Extent site_extent(Oid, std::string_view value) {
    return points_extent(std::array{load_shape<Point>(value)});
}

constexpr SpatialCall kSiteCalls[] = {
    {"site_same", SpatialTest::kOverlaps, SpatialTest::kOverlaps},
    {"site_near", SpatialTest::kOverlaps, SpatialTest::kOverlaps, true}};
constexpr SpatialClass kSiteClass{
    .extent = site_extent, .calls = kSiteCalls, .distance = "site_distance"};

BuiltInExtension site_extension() {
    BuiltInExtension extension{"site", "1.0", "an example spatial type"};
    extension.types = {{.name = "site", .describe = describe_point, .spatial = &kSiteClass}};
    extension.functions = {
        {"site_same(site, site) -> bool", vectorise<site_same>, {{"=", "="}}},
        {"site_near(site, site, float8) -> bool", vectorise<site_near>},
        {"site_distance(site, point) -> float8", vectorise<site_distance>, {{"<->"}}}};
    extension.operator_classes = {ordered_class("site_ops", "gist", "site")};
    return extension;
}

}  // namespace

Feature spatial_type_feature() {
    return {.extensions = {site_extension}};
}

}  // namespace aerolith
