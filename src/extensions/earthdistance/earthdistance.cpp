// The earthdistance extension (PostgreSQL manual, F.15). The functions on cubes are written in SQL, because they take
// the radius from earth(), which the administrator may replace.
#include <cmath>
#include <numbers>

#include "extensions/support/definitions.h"
#include "types/geometry/shapes.h"

namespace aerolith {
namespace {

/// Applies the haversine formula to two points (longitude, latitude).
double miles_between(std::string_view left, std::string_view right) {
    constexpr double kRadiusInMiles = 3958.747716;
    const auto radians = [](double degrees) { return degrees / 360 * (2 * std::numbers::pi); };
    const Point a = load_shape<Point>(left), b = load_shape<Point>(right);
    const double north = std::sin((radians(a.y) - radians(b.y)) / 2),
                 east = std::sin((radians(a.x) - radians(b.x)) / 2);
    const double half_chord =
        std::sqrt(north * north + std::cos(radians(a.y)) * std::cos(radians(b.y)) * east * east);
    return 2 * kRadiusInMiles * std::asin(std::min(half_chord, 1.0));
}

constexpr std::string_view kEarthDomain = R"(
    CREATE FUNCTION earth() RETURNS float8 IMMUTABLE PARALLEL SAFE RETURN float8 '6378168';
    CREATE DOMAIN earth AS {0}.cube
        CONSTRAINT not_point CHECK ({0}.cube_is_point(VALUE::{0}.cube))
        CONSTRAINT not_3d CHECK ({0}.cube_dim(VALUE::{0}.cube) <= 3)
        CONSTRAINT on_surface CHECK (
            abs({0}.cube_distance(VALUE::{0}.cube, '0'::{0}.cube) / earth() - '1') < '1e-6');)";

constexpr std::pair<std::string_view, std::string_view> kEarthFunctions[] = {
    {"sec_to_gc(float8) RETURNS float8",
     "'2' * earth() * asin(least(greatest($1 / ('2' * earth()), 0), 1))"},
    {"gc_to_sec(float8) RETURNS float8",
     "'2' * earth() * sin(least(greatest($1 / ('2' * earth()), 0), pi() / '2'))"},
    {"ll_to_earth(float8, float8) RETURNS earth",
     "{0}.cube(ARRAY[earth() * cos(radians($1)) * cos(radians($2)), "
     "earth() * cos(radians($1)) * sin(radians($2)), earth() * sin(radians($1))])::earth"},
    {"latitude(earth) RETURNS float8",
     "degrees(asin(least(greatest({0}.cube_ll_coord($1::{0}.cube, 3) / earth(), -1), 1)))"},
    {"longitude(earth) RETURNS float8",
     "degrees(atan2({0}.cube_ll_coord($1::{0}.cube, 2), {0}.cube_ll_coord($1::{0}.cube, 1)))"},
    {"earth_distance(earth, earth) RETURNS float8",
     "sec_to_gc({0}.cube_distance($1::{0}.cube, $2::{0}.cube))"},
    {"earth_box(earth, float8) RETURNS {0}.cube",
     "{0}.cube_enlarge($1::{0}.cube, gc_to_sec($2), 3)"},
};

}  // namespace

BuiltInExtension earthdistance_extension() {
    std::string script(kEarthDomain);
    for (const auto& [head, body] : kEarthFunctions)
        script += sql_function(fmt::format("{} STRICT", head), body);
    return {.name = "earthdistance",
            .version = "1.1",
            .comment = extension_comment::earthdistance,
            .trusted = false,
            .required = {"cube"},
            .functions = {{"geo_distance(point, point) -> float8",
                           vectorise<miles_between>,
                           {{"<@>", "<@>"}}}},
            .script = fmt::format(fmt::runtime(script), "@extschema:cube@")};
}

}  // namespace aerolith
