#include <charconv>

#include "extensions/postgis/formats/formats.h"
#include "types/json/json_tree.h"
#include "types/type_parts.h"

namespace aerolith::postgis {
namespace {

const JsonTree* json_member(const JsonTree* object, std::string_view name) {
    if (object)
        for (const JsonMember& member : object->members)
            if (equals_ignoring_case(member.first, name)) return &member.second;
    return nullptr;
}

const std::vector<JsonTree>& json_items(const JsonTree* array, std::string_view name) {
    if (!array || array->kind != JsonKind::kArray)
        fail("invalid GeoJSON: \"{}\" is missing or is not nested as the type requires", name);
    return array->items;
}

struct GeoJsonReader {
    void add_position(const JsonTree& array, Geometry& sequence) {
        const std::vector<JsonTree>& numbers = json_items(&array, "coordinates");
        if (numbers.empty()) return;
        if (numbers.size() < 2) fail("invalid GeoJSON: a position needs at least two numbers");
        Position& position = sequence.points.emplace_back();
        for (std::size_t i = 0; i < std::min<std::size_t>(numbers.size(), 3); ++i) {
            std::string_view text = numbers[i].text;
            const std::optional<double> number = take_number(text);
            if (!number || !text.empty()) fail("invalid GeoJSON: a coordinate is not a number");
            position[static_cast<int>(i)] = *number;
        }
        has_z |= numbers.size() > 2;
    }

    Geometry read_coordinates(Kind kind, const JsonTree* array) {
        Geometry geometry{kind};
        const std::vector<JsonTree>& items = json_items(array, "coordinates");
        if (kind == Kind::kPoint) return add_position(*array, geometry), geometry;
        for (const JsonTree& item : items) {
            if (kind == Kind::kLineString) {
                add_position(item, geometry);
                continue;
            }
            Geometry part = read_coordinates(plain_part_kind(kind), &item);
            if (kind == Kind::kPolygon && part.is_empty() && geometry.parts.empty()) break;
            if (!part.is_empty()) geometry.parts.push_back(std::move(part));
        }
        return geometry;
    }

    Geometry read(const JsonTree& object, int depth) {
        check_depth(depth);
        const JsonTree* type = json_member(&object, "type");
        const Kind kind = type ? kind_named(type->text).value_or(Kind::kAny) : Kind::kAny;
        if (kind == Kind::kAny || kind > Kind::kCollection)
            fail("invalid GeoJSON: \"type\" is missing or is not a type of geometry");
        if (kind != Kind::kCollection)
            return read_coordinates(kind, json_member(&object, "coordinates"));
        Geometry collection;
        for (const JsonTree& item : json_items(json_member(&object, "geometries"), "geometries"))
            collection.parts.push_back(read(item, depth + 1));
        return collection;
    }

    bool has_z = false;
};

/// Accepts names such as EPSG:3857 and urn:ogc:def:crs:EPSG::3857.
std::int32_t geojson_srid(const JsonTree& object, std::int32_t usual) {
    const JsonTree* name =
        json_member(json_member(json_member(&object, "crs"), "properties"), "name");
    if (!name) return usual;
    if (name->text.ends_with("CRS84")) return 4326;
    const std::string_view code = std::string_view(name->text).substr(name->text.rfind(':') + 1);
    std::int32_t srid = 0;
    std::from_chars(code.begin(), code.end(), srid);
    return clamped_srid(srid);
}

struct GeoJsonWriter {
    void write_list(const auto& items, auto write_item) {
        out += '[';
        for (const auto& item : items) {
            if (out.back() != '[') out += ',';
            write_item(item);
        }
        out += ']';
    }

    void write_coordinates(const Geometry& geometry) {
        const auto write_position = [&](const Position& position) {
            out += '[';
            append_position(position, axes, ',', digits, out);
            out += ']';
        };
        if (geometry.is(Kind::kPoint) && !geometry.is_empty())
            return write_position(geometry.points[0]);
        if (geometry.has_points()) return write_list(geometry.points, write_position);
        write_list(geometry.parts, [&](const Geometry& part) { write_coordinates(part); });
    }

    void write(const Geometry& geometry, std::string_view members) {
        const Kind kind = geometry.is(Kind::kTriangle) ? Kind::kPolygon
                          : geometry.is(Kind::kTin)    ? Kind::kCollection
                                                       : geometry.kind;
        if (kind > Kind::kCollection) fail("GeoJSON cannot represent a {}", name_of(kind));
        out += fmt::format(R"({{"type":"{}",{}"{}":)", name_of(kind), members,
                           kind == Kind::kCollection ? "geometries" : "coordinates");
        if (kind == Kind::kCollection)
            write_list(geometry.parts, [&](const Geometry& part) { write(part, {}); });
        else
            write_coordinates(geometry);
        out += '}';
    }

    const int axes, digits;
    std::string out = {};
};

}  // namespace

Geometry read_geojson(std::string_view text, std::int32_t srid) {
    Result<JsonTree> tree = parse_json(text);
    if (!tree.ok())
        fail(Error(SqlState::kInternalError, "invalid GeoJSON: the text is not JSON")
                 .detail(tree.error().diagnostic().detail));
    GeoJsonReader reader;
    Geometry geometry = reader.read(*tree, 0);
    geometry.set_system(geojson_srid(*tree, srid), reader.has_z, false);
    return geometry;
}

std::string write_geojson(const Geometry& geometry, int digits, bool has_box,
                          std::string_view system) {
    GeoJsonWriter writer{2 + geometry.has_z, digits};
    std::string members;
    if (!system.empty()) {
        members = R"("crs":{"type":"name","properties":{"name":)";
        append_json_string(system, members);
        members += "}},";
    }
    if (const auto bounds = has_box ? bounds_of(geometry) : std::nullopt) {
        members += R"("bbox":[)";
        for (const Position& corner : {bounds->low, bounds->high})
            for (int axis = 0; axis < writer.axes; ++axis)
                members += fmt::format("{:.{}f},", corner[axis], std::clamp(digits, 0, 40));
        members.insert(members.size() - 1, "]");
    }
    writer.write(geometry, members);
    return std::move(writer.out);
}

}  // namespace aerolith::postgis
