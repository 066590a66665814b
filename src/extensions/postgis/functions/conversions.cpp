// Input and output formats, and casts.
#include "extensions/postgis/formats/formats.h"
#include "extensions/postgis/functions/shared.h"
#include "functions/json/to_json.h"
#include "functions/text/text_functions.h"
#include "types/array/array.h"
#include "types/geometry/shapes.h"
#include "types/record/record.h"
#include "types/type_parts.h"

namespace aerolith::postgis {
namespace {

/// Returns NULL for a geometry of another kind.
template <Kind kind>
OptionalGeometry of_kind(Geometry geometry, OptionalInt srid) {
    if (srid) geometry.srid = clamped_srid(*srid);
    return kind == Kind::kAny || geometry.is(kind) ? OptionalGeometry(std::move(geometry))
                                                   : std::nullopt;
}

Geometry checked_wkb(std::string_view bytes) {
    Geometry geometry = read_wkb(bytes);
    check_structure(geometry);
    return geometry;
}

template <Kind kind>
OptionalGeometry from_wkt(std::string_view text, OptionalInt srid) {
    return of_kind<kind>(read_wkt(text), srid);
}
template <Kind kind>
OptionalGeometry from_wkb(std::string_view bytes, OptionalInt srid) {
    return of_kind<kind>(checked_wkb(bytes), srid);
}
Geometry geography_from_text(std::string_view text) {
    return to_geography(read_wkt(text));
}
Geometry geography_from_wkb(std::string_view bytes) {
    return to_geography(checked_wkb(bytes));
}
Geometry from_gml(std::string_view text, OptionalInt srid) {
    return read_gml(text, clamped_srid(srid.value_or(0)));
}
std::string_view same_bytes(std::string_view bytes) {
    return bytes;
}

Geometry from_geojson(std::string_view text) {
    return read_geojson(text, kWgs84);
}

Geometry from_jsonb(std::string_view bytes) {
    std::string text;
    print_jsonb(JsonbView(bytes), text);
    return from_geojson(text);
}

template <Dialect dialect>
std::string as_wkt(const Geometry& geometry, OptionalInt digits) {
    return write_wkt(geometry, dialect, digits.value_or(kDefaultDigits));
}
template <Dialect dialect>
std::string as_wkb(const Geometry& geometry, OptionalText order) {
    return write_wkb(geometry, dialect, order && equals_ignoring_case(order->substr(0, 3), "xdr"));
}
std::string as_hex(const Geometry& geometry, OptionalText order) {
    return hex_of(as_wkb<Dialect::kExtended>(geometry, order));
}

/// Returns a name such as EPSG:4326, or its URN. Other SRIDs than the built-in ones have no name.
std::string system_name(std::int32_t srid, bool is_long) {
    const ReferenceSystem* system = srid != 0 ? find_built_in_system(srid) : nullptr;
    if (!system) return {};
    return fmt::format("{}{}:{}{}", is_long ? "urn:ogc:def:crs:" : "", system->authority,
                       is_long ? ":" : "", srid);
}

std::string as_geojson(const Geometry& geometry, OptionalInt digits, OptionalInt options) {
    enum { kBox = 1, kShortName = 2, kLongName = 4, kNameUnlessWgs84 = 8 };
    const int flags = options.value_or(kNameUnlessWgs84);
    const bool has_name = (flags & (kShortName | kLongName)) ||
                          ((flags & kNameUnlessWgs84) && geometry.srid != kWgs84);
    return write_geojson(geometry, digits.value_or(9), flags & kBox,
                         has_name ? system_name(geometry.srid, flags & kLongName) : "");
}

std::string as_json(const Geometry& geometry) {
    return write_geojson(geometry, kDefaultDigits, false, system_name(geometry.srid, false));
}

std::string as_jsonb(const Geometry& geometry) {
    std::string bytes;
    must(parse_jsonb(as_json(geometry), bytes));
    return bytes;
}

std::string as_feature(Call& call, const Value& row, std::string_view column, std::int32_t digits,
                       bool is_pretty) {
    std::optional<std::string> shape;
    std::string properties;
    for (const RecordField& field : read_record(row.as<std::string_view>(), row.type().oid)) {
        if (!shape && is_spatial_type(field.type) && (column.empty() || column == field.name)) {
            shape = field.is_null ? R"({"type": null})"
                                  : as_geojson(Stored(field.value.as<std::string_view>()).decode(),
                                               digits, {});
            continue;
        }
        if (!properties.empty()) properties += is_pretty ? ",\n " : ", ";
        append_json_string(field.name, properties);
        properties += ": ";
        if (!field.is_null && is_spatial_type(field.type)) {
            properties += as_json(Stored(field.value.as<std::string_view>()).decode());
            continue;
        }
        must(
            json_text_of(call.context.format(),
                         Vector::constant(nullable_value({field.type}, field.is_null, field.value)),
                         0, properties));
    }
    if (!shape)
        fail_parameter("the row has no geometry column{}",
                       column.empty() ? "" : fmt::format(" \"{}\"", column));
    return fmt::format(R"({{"type": "Feature", "geometry": {}, "properties": {{{}}}}})", *shape,
                       properties);
}

std::optional<std::string> as_gml(std::int32_t version, const Geometry& geometry,
                                  OptionalInt digits, OptionalInt options, OptionalText prefix,
                                  OptionalText id) {
    if (version != 2 && version != 3) fail("the version of GML must be 2 or 3");
    const int flags = options.value_or(0);
    if (geometry.is_empty() && !(flags & GmlStyle::kOnlyBox)) return std::nullopt;
    return write_gml(geometry, {version, digits.value_or(kDefaultDigits), flags,
                                std::string(prefix.value_or("gml")), std::string(id.value_or("")),
                                system_name(geometry.srid, flags & GmlStyle::kLongSystem)});
}

/// A URN stands for the axis order of the authority, in which the latitude is first.
std::optional<std::string> geography_as_gml(std::int32_t version, const Geometry& geography,
                                            OptionalInt digits, std::int32_t options,
                                            OptionalText prefix, OptionalText id) {
    return as_gml(version, geography, digits,
                  options | (options & GmlStyle::kLongSystem ? GmlStyle::kLatitudeFirst : 0),
                  prefix, id);
}

std::optional<std::string> as_gml2(const Geometry& geometry, OptionalInt digits,
                                   OptionalInt options, OptionalText prefix, OptionalText id) {
    return as_gml(2, geometry, digits, options, prefix, id);
}

std::optional<std::string> as_kml(Call& call, Geometry geometry, OptionalInt digits,
                                  OptionalText prefix) {
    if (geometry.srid != kWgs84)
        transform(geometry, system_definition(call, geometry.srid), built_in_definition(kWgs84));
    return geometry.is_empty() ? std::nullopt
                               : std::optional(write_kml(geometry, digits.value_or(kDefaultDigits),
                                                         prefix.value_or("")));
}

std::string as_svg(const Geometry& geometry, OptionalInt is_relative, OptionalInt digits) {
    return write_svg(geometry, is_relative.value_or(0) != 0, digits.value_or(kDefaultDigits));
}

TwkbStyle twkb_style(OptionalInt xy, OptionalInt z, OptionalInt m, OptionalFlag has_sizes,
                     OptionalFlag has_boxes) {
    return {xy.value_or(0), z.value_or(0), m.value_or(0), has_sizes.value_or(false),
            has_boxes.value_or(false)};
}

std::string as_twkb(const Geometry& geometry, OptionalInt xy, OptionalInt z, OptionalInt m,
                    OptionalFlag has_sizes, OptionalFlag has_boxes) {
    return write_twkb(geometry, twkb_style(xy, z, m, has_sizes, has_boxes));
}

std::optional<std::string> list_as_twkb(std::string_view shapes, std::string_view ids,
                                        OptionalInt xy, OptionalInt z, OptionalInt m,
                                        OptionalFlag has_sizes, OptionalFlag has_boxes) {
    const ArrayView shape_array(shapes), id_array(ids);
    if (shape_array.size() != id_array.size())
        fail("the arrays of geometries and of IDs must have the same length");
    TwkbStyle style = twkb_style(xy, z, m, has_sizes, has_boxes);
    std::vector<Geometry> parts;
    for (auto shape = shape_array.elements(), id = id_array.elements();
         shape.next() && id.next();) {
        if (shape.is_null() || id.is_null()) continue;
        parts.push_back(Stored(shape.datum().as<std::string_view>()).decode());
        style.ids.push_back(id.datum().as<std::int64_t>());
    }
    const OptionalGeometry all = collect_all(std::move(parts));
    return all ? std::optional(write_twkb(*all, style)) : std::nullopt;
}

std::string as_polyline(const Geometry& geometry, std::int32_t digits) {
    if (geometry.srid != kWgs84) fail("an encoded polyline needs the SRID 4326");
    if (!geometry.is(Kind::kLineString) && !geometry.is(Kind::kMultiPoint)) fail_kind(geometry);
    return write_polyline(make_line({geometry})->points, digits < 0 ? 5 : digits);
}

Geometry from_polyline(std::string_view text, std::int32_t digits) {
    return Geometry{.srid = kWgs84}.line(read_polyline(text, digits < 0 ? 5 : digits));
}

std::optional<std::string> as_geohash(const Geometry& geometry, std::int32_t length) {
    const std::optional<Bounds> bounds = bounds_of(geometry);
    return bounds ? std::optional(write_geohash(*bounds, length)) : std::nullopt;
}

SpatialBox geohash_box(std::string_view text, OptionalInt length) {
    return {read_geohash(
        length.value_or(-1) < 0 ? text : text.substr(0, static_cast<std::size_t>(*length)))};
}

Geometry geohash_point(std::string_view text, OptionalInt length) {
    const Bounds cell = geohash_box(text, length).bounds;
    return Geometry().point(between(cell.low, cell.high, 0.5));
}

Geometry geohash_polygon(std::string_view text, OptionalInt length) {
    return rectangle({}, geohash_box(text, length).bounds);
}
std::string as_degrees(const Geometry& point, std::string_view pattern) {
    return write_degrees(position_of_point(point), pattern);
}

Positions positions_of(const std::vector<Point>& points) {
    Positions positions;
    for (const Point& point : points) positions.push_back({point.x, point.y});
    return positions;
}

Geometry from_built_in_point(std::string_view bytes) {
    return Geometry().like(Kind::kPoint, positions_of({load_shape<Point>(bytes)}));
}
Geometry from_built_in_path(std::string_view bytes) {
    return Geometry().line(positions_of(load_shape<Path>(bytes).points));
}

Geometry from_built_in_polygon(std::string_view bytes) {
    Positions ring = positions_of(load_shape<Polygon>(bytes).points);
    if (!ring.empty() && ring.front() != ring.back()) ring.push_back(ring.front());
    return Geometry().polygon(std::move(ring));
}

template <Kind kind>
std::optional<std::string> as_built_in(const Geometry& geometry) {
    require_kind(geometry, kind);
    if (geometry.is_empty()) return std::nullopt;
    std::vector<Point> points;
    for (const Position& position : (kind == Kind::kPolygon ? geometry.parts[0] : geometry).points)
        points.push_back({position.x, position.y});
    std::string bytes;
    if (kind == Kind::kPoint) store_shape(points[0], bytes);
    if (kind == Kind::kLineString) store_shape(Path{false, points}, bytes);
    if (kind == Kind::kPolygon) store_shape(Polygon{points}, bytes);
    return bytes;
}

/// Returns the rows of `SELECT columns FROM spatial_ref_sys WHERE condition`. In the condition, {0} is the extension's schema.
PendingRows query_systems(EvalContext& context, std::string_view columns,
                          std::string_view condition) {
    const PendingRows schemas =
        must(query_rows(context,
                        "SELECT n.nspname::pg_catalog.text FROM pg_catalog.pg_extension e JOIN "
                        "pg_catalog.pg_namespace n "
                        "ON n.oid OPERATOR(pg_catalog.=) e.extnamespace WHERE e.extname "
                        "OPERATOR(pg_catalog.=) 'postgis'"));
    const std::string schema = quoted_name(schemas.at(0)[0].as<std::string_view>());
    return must(query_rows(
        context, fmt::format("SELECT {} FROM {}.spatial_ref_sys WHERE {} LIMIT 1", columns, schema,
                             fmt::format(fmt::runtime(condition), schema))));
}

bool is_user_system(std::int32_t srid) {
    return !find_built_in_system(srid);
}

/// Returns the definition of an SRID that a user has added.
std::string read_system_definition(EvalContext& context, std::int32_t srid) {
    const PendingRows rows =
        query_systems(context,
                      "auth_name::pg_catalog.text, auth_srid::pg_catalog.int4, "
                      "srtext::pg_catalog.text, proj4text::pg_catalog.text",
                      fmt::format("srid OPERATOR(pg_catalog.=) {}", srid));
    if (rows.empty())
        fail(error(SqlState::kInternalError, "SRID {} is not in spatial_ref_sys", srid)
                 .hint("Insert its definition there, as srtext or proj4text."));
    const auto text = [&](std::size_t i) {
        return rows[0][i].is_null() ? "" : trim_spaces(rows[0][i].as<std::string_view>());
    };
    const ReferenceSystem* known =
        rows[0][1].is_null() ? nullptr : find_built_in_system(rows[0][1].as<std::int32_t>());
    if (known && known->authority == text(0)) return built_in_definition(known->srid);
    return std::string(text(2).find('[') != std::string_view::npos ? text(2) : text(3));
}

Geometry transform_between(Geometry geometry, std::string_view from, std::string_view to,
                           OptionalInt srid) {
    transform(geometry, std::string(from), std::string(to));
    geometry.srid = clamped_srid(srid.value_or(0));
    return geometry;
}

Geometry transform_from(Call& call, Geometry geometry, std::string_view from, std::int32_t srid) {
    return transform_between(std::move(geometry), from, system_definition(call, srid), srid);
}

Geometry transform_to(Call& call, Geometry geometry, std::string_view to) {
    const std::string from = system_definition(call, geometry.srid);
    return transform_between(std::move(geometry), from, to, {});
}

Geometry transform_srid(Call& call, Geometry geometry, std::int32_t srid) {
    if (srid == geometry.srid && srid != 0) return geometry;
    const std::string from = system_definition(call, geometry.srid);
    return transform_from(call, std::move(geometry), from, srid);
}

std::unique_ptr<SetSource> system_rows() {
    PendingRows rows;
    for (const ReferenceSystem& system : built_in_systems())
        rows.push_back({Value::int4(system.srid), Value::text(system.authority),
                        Value::text(system.wkt), Value::text(system.proj4)});
    return listed_rows(std::move(rows), {"srid", "auth_name", "srtext", "proj4text"});
}

using enum Kind;
constexpr unsigned kReadsSystems = NativeFunction::kUsesSession;

constexpr Definition kConversions[] = {
    strict<from_wkt<kAny>>("st_geomfromtext|st_geometryfromtext(text; int4) -> geometry"),
    strict<from_wkt<kPoint>>("st_pointfromtext(text; int4) -> geometry"),
    strict<from_wkt<kLineString>>("st_linefromtext(text; int4) -> geometry"),
    strict<from_wkt<kPolygon>>("st_polyfromtext|st_polygonfromtext(text; int4) -> geometry"),
    strict<from_wkt<kMultiPoint>>(
        "st_mpointfromtext|st_multipointfromtext(text; int4) -> geometry"),
    strict<from_wkt<kMultiLineString>>(
        "st_mlinefromtext|st_multilinestringfromtext(text; int4) -> geometry"),
    strict<from_wkt<kMultiPolygon>>(
        "st_mpolyfromtext|st_multipolygonfromtext(text; int4) -> geometry"),
    strict<from_wkt<kCollection>>("st_geomcollfromtext(text; int4) -> geometry"),
    strict<read_any_text>("st_geomfromewkt|geomfromewkt|st_wkttosql|geometry(text) -> geometry"),
    strict<from_wkb<kAny>>("st_geomfromwkb(bytea; int4) -> geometry"),
    strict<from_wkb<kPoint>>("st_pointfromwkb(bytea; int4) -> geometry"),
    strict<from_wkb<kLineString>>("st_linefromwkb|st_linestringfromwkb(bytea; int4) -> geometry"),
    strict<from_wkb<kPolygon>>("st_polyfromwkb|st_polygonfromwkb(bytea; int4) -> geometry"),
    strict<from_wkb<kMultiPoint>>("st_mpointfromwkb|st_multipointfromwkb(bytea; int4) -> geometry"),
    strict<from_wkb<kMultiLineString>>(
        "st_mlinefromwkb|st_multilinefromwkb(bytea; int4) -> geometry"),
    strict<from_wkb<kMultiPolygon>>("st_mpolyfromwkb|st_multipolyfromwkb(bytea; int4) -> geometry"),
    strict<from_wkb<kCollection>>("st_geomcollfromwkb(bytea; int4) -> geometry"),
    strict<checked_wkb>("st_geomfromewkb|geomfromewkb|st_wkbtosql|geometry(bytea) -> geometry"),
    strict<geography_from_text>("st_geogfromtext|st_geographyfromtext(text) -> geography"),
    strict<geography_from_wkb>("st_geogfromwkb|geography(bytea) -> geography"),
    strict<from_geojson>("st_geomfromgeojson($) -> geometry", "text, json"),
    strict<from_jsonb>("st_geomfromgeojson(jsonb) -> geometry"),
    strict<from_gml>("st_geomfromgml|st_gmltosql(text; int4) -> geometry"),
    strict<read_kml>("st_geomfromkml(text) -> geometry"),
    strict<read_twkb>("st_geomfromtwkb(bytea) -> geometry"),
    strict<from_polyline>(
        "st_linefromencodedpolyline(txtin text, nprecision int4 = 5) -> geometry"),
    lenient<geohash_box>("st_box2dfromgeohash(text, int4 = NULL) -> box2d"),
    lenient<geohash_point>("st_pointfromgeohash(text, int4 = NULL) -> geometry"),
    lenient<geohash_polygon>("st_geomfromgeohash(text, int4 = NULL) -> geometry"),

    strict<as_wkt<Dialect::kIso>>("st_astext($; int4) -> text", kBothTypes),
    strict<as_wkt<Dialect::kIso>>("st_astext(text) -> text"),
    strict<as_wkt<Dialect::kExtended>>("st_asewkt($; int4) -> text", kBothTypes),
    strict<as_wkt<Dialect::kExtended>>("st_asewkt(text) -> text"),
    strict<as_wkb<Dialect::kIso>>("st_asbinary($; text) -> bytea", kBothTypes),
    strict<as_wkb<Dialect::kExtended>>("st_asewkb(geometry; text) -> bytea"),
    strict<as_wkb<Dialect::kExtended>>("bytea($) -> bytea", kBothTypes),
    strict<as_wkb<Dialect::kExtended>>("$_send($) -> bytea", kBothTypes),
    strict<as_hex>("st_ashexewkb(geometry; text) -> text"),
    strict<as_hex>("text(geometry) -> text"),
    strict<as_geojson>(
        "st_asgeojson(geom geometry, maxdecimaldigits int4 = 9, options int4 = 8) -> text"),
    strict<as_geojson>(
        "st_asgeojson(geog geography, maxdecimaldigits int4 = 9, options int4 = 0) -> text"),
    strict<as_geojson>("st_asgeojson(text) -> text"),
    strict<as_feature>("st_asgeojson(r record, geom_column text = '', maxdecimaldigits int4 = 9, "
                       "pretty_bool bool = false) -> text")
        .with(NativeFunction::kStable),
    strict<as_json>("json(geometry) -> json"),
    strict<as_jsonb>("jsonb(geometry) -> jsonb"),
    lenient<as_gml>("st_asgml(version int4, geom geometry, maxdecimaldigits int4 = 15, options "
                    "int4 = 0, nprefix text = NULL, id text = NULL) -> text"),
    strict<geography_as_gml>(
        "st_asgml(version int4, geog geography, maxdecimaldigits int4 = 15, options "
        "int4 = 0, nprefix text = 'gml', id text = '') -> text"),
    lenient<as_gml2>(
        "st_asgml(geom geometry, maxdecimaldigits int4 = 15, options int4 = 0) -> text"),
    strict<as_gml2>("st_asgml(geog geography, maxdecimaldigits int4 = 15, options int4 = 0, "
                    "nprefix text = 'gml', id text = '') -> text"),
    strict<as_gml2>("st_asgml(text) -> text"),
    strict<as_kml>("st_askml($, maxdecimaldigits int4 = 15, nprefix text = '') -> text", kBothTypes)
        .with(kReadsSystems),
    strict<as_kml>("st_askml(text) -> text").with(kReadsSystems),
    strict<as_svg>("st_assvg($, rel int4 = 0, maxdecimaldigits int4 = 15) -> text", kBothTypes),
    strict<as_svg>("st_assvg(text) -> text"),
    lenient<as_twkb>("st_astwkb(geom geometry, prec int4 = NULL, prec_z int4 = NULL, prec_m int4 = "
                     "NULL, with_sizes bool = NULL, with_boxes bool = NULL) -> bytea"),
    lenient<list_as_twkb>(
        "st_astwkb(geom geometry[], ids int8[], prec int4 = NULL, prec_z int4 = NULL, prec_m int4 "
        "= NULL, with_sizes bool = NULL, with_boxes bool = NULL) -> bytea"),
    strict<as_polyline>("st_asencodedpolyline(geom geometry, nprecision int4 = 5) -> text"),
    strict<as_geohash>("st_geohash($, maxchars int4 = 0) -> text", kBothTypes),
    strict<as_degrees>("st_aslatlontext(geom geometry, tmpl text = '') -> text"),

    strict<to_geography>("geography(geometry) -> geography"),
    strict<same_bytes>("geometry(geography) -> geometry"),
    // Every stored geometry has its box, so these change nothing.
    strict<same_bytes>("postgis_addbbox|postgis_dropbbox|postgis_noop(geometry) -> geometry"),
    strict<from_built_in_point>("geometry(point) -> geometry"),
    strict<from_built_in_path>("geometry(path) -> geometry"),
    strict<from_built_in_polygon>("geometry(polygon) -> geometry"),
    strict<as_built_in<kPoint>>("point(geometry) -> point"),
    strict<as_built_in<kLineString>>("path(geometry) -> path"),
    strict<as_built_in<kPolygon>>("polygon(geometry) -> polygon"),

    strict<transform_srid>("st_transform(geometry, int4) -> geometry").with(kReadsSystems),
    strict<transform_to>("st_transform(geom geometry, to_proj text) -> geometry")
        .with(kReadsSystems),
    strict<transform_from>("st_transform(geom geometry, from_proj text, to_srid int4) -> geometry")
        .with(kReadsSystems),
    strict<transform_between>(
        "st_transform(geom geometry, from_proj text, to_proj text) -> geometry"),
    strict<transform_between>(
        "postgis_transform_geometry(geom geometry, text, text, int4) -> geometry"),
    strict<is_user_system>("postgis_is_user_system(srid int4) -> bool"),
    row_set<system_rows>("postgis_built_in_systems(OUT srid int4, OUT auth_name text, OUT srtext "
                         "text, OUT proj4text text) -> setof record"),
};

}  // namespace

bool is_spatial_type(Oid type) {
    const NativeType* native = native_type_of(type_info(base_type({type}).oid));
    return native && (native->name == "geometry" || native->name == "geography");
}

std::string system_definition(Call& call, std::int32_t srid) {
    if (srid <= 0)
        fail(Error(SqlState::kInternalError, "cannot transform from or to an unknown SRID")
                 .hint("Label the geometry with ST_SetSRID()."));
    if (find_built_in_system(srid)) return built_in_definition(srid);
    std::string& definition = call.kept<std::map<std::int32_t, std::string>>()[srid];
    if (definition.empty()) definition = read_system_definition(call.context, srid);
    return definition;
}

Result<bool> has_user_systems(EvalContext& session) {
    return caught([&] {
        return !query_systems(session, "srid", "{0}.postgis_is_user_system(srid)").empty();
    });
}

Definitions conversions() {
    return kConversions;
}

}  // namespace aerolith::postgis
