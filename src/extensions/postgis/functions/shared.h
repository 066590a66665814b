#pragma once

#include "extensions/postgis/functions/call.h"

// The SQL functions and algorithms that several files of this folder use.
namespace aerolith::postgis {

using OptionalReal = std::optional<double>;
using OptionalInt = std::optional<std::int32_t>;
using OptionalText = std::optional<std::string_view>;
using OptionalFlag = std::optional<bool>;
using OptionalGeometry = std::optional<Geometry>;

/// Fails unless the geometry is a point that is not empty.
const Position& position_of_point(const Geometry& point);
/// Fails with 54000 if a function would generate more positions than a value can hold.
void check_point_count(double count);
/// Checks that geometries can be combined, and returns an empty one with their SRID and all their dimensions.
Geometry common_system(const Geometry& a, const Geometry& b);
/// Returns the non-empty shapes of one dimension as a collection. Without a dimension, uses the highest.
Geometry extracted(const Geometry& geometry, std::optional<int> dimension);
/// Calls `apply` for each pair in "key=value key=value". Fails if it returns false.
void each_option(std::string_view options,
                 const std::function<bool(std::string_view key, std::string_view value)>& apply);

// These return nullopt for no input.
OptionalGeometry collect_all(std::vector<Geometry> geometries);
OptionalGeometry make_line(std::vector<Geometry> geometries);
OptionalGeometry unite_all(Geos& geos, std::vector<Geometry> geometries, OptionalReal grid);
OptionalGeometry polygonize(Geos& geos, std::vector<Geometry> geometries);

Geometry intersection(Geos& geos, Geometry a, Geometry b, OptionalReal grid);
Geometry buffer(Geos& geos, const Geometry& geometry, double radius, OptionalText options);
Geometry offset_curve(Geos& geos, const Geometry& geometry, double distance, OptionalText options);
Geometry make_valid(Geos& geos, Geometry geometry, OptionalText options);
/// Rounds each ordinate whose cell size is positive. Drops the parts that collapse.
Geometry snapped(Geometry geometry, const Position& origin, const Position& cell);
/// The Douglas-Peucker algorithm. Returns nullopt if the geometry collapses.
OptionalGeometry simplify(Geometry geometry, double tolerance, OptionalFlag keeps_collapsed);
/// Divides each segment into `count_of` equal parts, whose ends `point_at` computes.
Geometry densified(Geometry geometry,
                   const std::function<double(const Position&, const Position&)>& count_of,
                   Position (*point_at)(const Position&, const Position&, double fraction));

/// Returns whether the type is geometry, geography or a domain over one.
bool is_spatial_type(Oid type);
/// In metres. No spheroid of a geography is curved more strongly than a sphere of this radius.
inline constexpr double kMinEarthRadius = 6.3e6;
/// Fails unless the type geography supports the SRID.
void check_geography_srid(std::int32_t srid);
/// Validates and normalizes a value of type geography.
Geometry to_geography(Geometry geometry);
/// Returns the definition of an SRID for transform(). Reads spatial_ref_sys unless the SRID is built in.
std::string system_definition(Call& call, std::int32_t srid);

}  // namespace aerolith::postgis
