#pragma once

#include "extensions/postgis/model/geometry.h"

// The external formats of geometries. The readers fail for invalid input. `digits` is the maximum number of decimals.
namespace aerolith::postgis {

inline constexpr int kDefaultDigits = 15;

/// Appends the shortest text that identifies `number`, rounded to `digits` decimals with ties to even.
void append_number(double number, int digits, std::string& out);
/// Appends the first `axes` ordinates, with `separator` between them.
void append_position(const Position& position, int axes, char separator, int digits,
                     std::string& out);
/// Removes a number from the start of `text`, or returns nullopt.
std::optional<double> take_number(std::string_view& text);

/// The standard form of WKT and WKB is that of ISO 13249-3. The extended form also has the SRID.
enum class Dialect { kIso, kExtended };

/// Reads both dialects.
Geometry read_wkt(std::string_view text);
std::string write_wkt(const Geometry& geometry, Dialect dialect, int digits = kDefaultDigits);
/// Reads both dialects. Does not call check_structure().
Geometry read_wkb(std::string_view bytes);
std::string write_wkb(const Geometry& geometry, Dialect dialect, bool is_big_endian = false);
std::string hex_of(std::string_view bytes);
/// Reads the text input of the type geometry: WKT, WKB in hexadecimal, or GeoJSON.
Geometry read_any_text(std::string_view text);

/// RFC 7946. The SRID is that of a member "crs", or else `srid`.
Geometry read_geojson(std::string_view text, std::int32_t srid);
/// Includes a member "crs" unless `system` is empty.
std::string write_geojson(const Geometry& geometry, int digits, bool has_box,
                          std::string_view system);

/// The arguments of ST_AsGML.
struct GmlStyle {
    enum Option {
        kLongSystem = 1,
        kNoDimension = 2,
        kLineStrings = 4,
        kLatitudeFirst = 16,
        kOnlyBox = 32
    };
    int version = 2, digits = kDefaultDigits, options = 0;
    std::string prefix = "gml", id = {}, system = {};
};
/// GML 2.1.2 and 3.1.1. `srid` applies to elements without a srsName.
Geometry read_gml(std::string_view text, std::int32_t srid);
std::string write_gml(const Geometry& geometry, const GmlStyle& style);
/// KML 2.2.
Geometry read_kml(std::string_view text);
std::string write_kml(const Geometry& geometry, int digits, std::string_view prefix);
/// Returns SVG path data, with the y axis reversed.
std::string write_svg(const Geometry& geometry, bool is_relative, int digits);

/// The arguments of ST_AsTWKB.
struct TwkbStyle {
    int xy_digits = 0, z_digits = 0, m_digits = 0;
    bool has_sizes = false, has_boxes = false;
    std::vector<std::int64_t> ids = {};  ///< of the parts of a collection
};
/// Tiny Well-known Binary 0.23 (github.com/TWKB/Specification).
Geometry read_twkb(std::string_view bytes);
std::string write_twkb(const Geometry& geometry, const TwkbStyle& style);

/// Google's encoded polyline format.
Positions read_polyline(std::string_view text, int digits);
std::string write_polyline(const Positions& points, int digits);
/// Returns the cell of a geohash.
Bounds read_geohash(std::string_view text);
/// Returns the geohash of the center. If `length` is not positive, returns the longest one that covers `bounds`.
std::string write_geohash(const Bounds& bounds, int length);
/// Returns a latitude and a longitude in a pattern in which runs of D, M and S stand for degrees, minutes and seconds,
/// and C for the compass direction.
std::string write_degrees(const Position& position, std::string_view pattern);

/// Wraps a longitude and a latitude into [-180, 180] and [-90, 90].
void wrap_degrees(Position& position);

}  // namespace aerolith::postgis
