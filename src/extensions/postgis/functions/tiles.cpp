// Mapbox Vector Tiles 2.1 (github.com/mapbox/vector-tile-spec).
#include <map>
#include <protozero/pbf_writer.hpp>

#include "extensions/postgis/functions/gathered_rows.h"
#include "extensions/postgis/functions/shared.h"
#include "extensions/postgis/model/arcs.h"
#include "types/record/record.h"

namespace aerolith::postgis {
namespace {

constexpr std::int32_t kDefaultTileExtent = 4096;

/// Returns the shapes of the highest dimension as points, lines or polygons, or nullopt if there are none.
OptionalGeometry basic_shapes(Geometry geometry) {
    geometry = linearized(std::move(geometry));
    each_shape(geometry, [](Geometry& shape) {
        shape.kind = shape.is(Kind::kTriangle) ? Kind::kPolygon : shape.kind;
    });
    Geometry shapes = extracted(geometry, {});
    if (shapes.is_empty()) return std::nullopt;
    return simplest(geometry, std::move(shapes.parts));
}

OptionalGeometry tile_geometry(Geos& geos, Geometry geometry, const SpatialBox& box,
                               OptionalInt given_extent, OptionalInt buffer_size,
                               OptionalFlag clips) {
    const double extent = given_extent.value_or(kDefaultTileExtent),
                 margin = buffer_size.value_or(256);
    const auto& [low, high] = box.bounds;
    if (!(high.x > low.x && high.y > low.y)) fail("the bounds must have a width and a height");
    if (extent <= 0 || margin < 0)
        fail("the extent must be positive, and the buffer must not be negative");
    geometry.set_system(geometry.srid, false, false);
    OptionalGeometry shapes = basic_shapes(std::move(geometry));
    if (!shapes) return std::nullopt;
    const int dimension = shapes->dimension();
    const double x_scale = extent / (high.x - low.x), y_scale = -extent / (high.y - low.y);
    each_position(*shapes, [&](Position& p) {
        p = {x_scale * p.x - low.x * x_scale, y_scale * p.y - high.y * y_scale};
    });
    const auto on_pixels = [](Geometry shape) {
        return simplify(snapped(std::move(shape), {}, {1, 1}), 0, false);
    };
    if (!(shapes = on_pixels(*std::move(shapes))) || shapes->is_empty()) return std::nullopt;
    const Bounds window{{-margin, -margin}, {extent + margin, extent + margin}},
        bounds = *bounds_of(*shapes);
    const bool must_clip = clips.value_or(true) && !window.contains(bounds);
    if (must_clip && !window.overlaps(bounds)) return std::nullopt;
    if (dimension == 2) {
        // Rounding can make rings touch or cross.
        if (!geos.call(GEOSisValid_r, geos.shape_of(*shapes)))
            shapes = geos.apply(GEOSGeom_setPrecision_r,
                                extracted(make_valid(geos, *shapes, {}), 2), 1.0, 0);
        if (must_clip) shapes = intersection(geos, *shapes, rectangle(*shapes, window), 1.0);
    } else if (must_clip && dimension == 1) {
        shapes = geos.apply(GEOSClipByRect_r, *shapes, window.low.x, window.low.y, window.high.x,
                            window.high.y);
    } else if (must_clip) {
        std::erase_if(shapes->parts,
                      [&](const Geometry& point) { return !window.contains(*bounds_of(point)); });
    }
    if (!(shapes = on_pixels(extracted(*shapes, dimension)))) return std::nullopt;
    orient(*shapes, false);  // clockwise on the screen, where y points down
    return basic_shapes(*std::move(shapes));
}

class TileLayer {
  public:
    TileLayer(OptionalText geometry_column, OptionalText id_column)
        : geometry_column_(geometry_column), id_column_(id_column) {}

    void add(std::string_view record) {
        std::optional<RecordField> shape, id;
        std::vector<RecordField> others;
        for (const RecordField& field : read_record(record)) {
            if (!shape && is_spatial_type(field.type) &&
                geometry_column_.value_or(field.name) == field.name)
                shape = field;
            else if (!id && id_column_ == field.name && is_integer(field.type))
                id = field;
            else
                others.push_back(field);
        }
        if (!shape)
            fail("the row has no geometry column{}",
                 geometry_column_ ? fmt::format(" \"{}\"", *geometry_column_) : "");
        if (id_column_ && !id) fail("the row has no integer column \"{}\"", *id_column_);
        for (const RecordField& field : others)
            if (field.type != type_oid::kJsonb) index_in(keys_, std::string(field.name));
        const OptionalGeometry geometry =
            shape->is_null ? std::nullopt
                           : basic_shapes(Stored(shape->value.as<std::string_view>()).decode());
        if (!geometry) return;
        tags_.clear();
        for (const RecordField& field : others)
            if (!field.is_null) add_field(field);
        protozero::pbf_writer feature(features_.emplace_back());
        if (id && !id->is_null && integer_of(*id) >= 0)
            feature.add_uint64(1, static_cast<std::uint64_t>(integer_of(*id)));
        feature.add_packed_uint32(2, tags_.begin(), tags_.end());
        feature.add_enum(3, geometry->dimension() + 1);
        const std::vector<std::uint32_t> commands = commands_of(*geometry);
        feature.add_packed_uint32(4, commands.begin(), commands.end());
    }

    std::string encode(std::string_view name, std::uint32_t extent) const {
        std::string layer, tile;
        if (features_.empty()) return tile;
        protozero::pbf_writer writer(layer);
        writer.add_string(1, name.data(), name.size());
        for (const std::string& feature : features_) writer.add_message(2, feature);
        for (const auto& [tag, table] : {std::pair{3u, &keys_}, {4u, &values_}}) {
            std::vector<const std::string*> in_order(table->size());
            for (const auto& [bytes, index] : *table) in_order[index] = &bytes;
            for (const std::string* bytes : in_order) writer.add_bytes(tag, *bytes);
        }
        writer.add_uint32(5, extent);
        writer.add_uint32(15, 2);
        protozero::pbf_writer(tile).add_message(3, layer);
        return tile;
    }

  private:
    using Table = std::map<std::string, std::uint32_t>;
    enum ValueTag { kString = 1, kFloat, kDouble, kUnsigned = 5, kSigned, kBool };

    static std::uint32_t index_in(Table& table, std::string bytes) {
        return table.emplace(std::move(bytes), table.size()).first->second;
    }
    static bool is_integer(Oid type) {
        return type == type_oid::kInt2 || type == type_oid::kInt4 || type == type_oid::kInt8;
    }
    static std::int64_t integer_of(const RecordField& field) {
        return field.type == type_oid::kInt2   ? field.value.as<std::int16_t>()
               : field.type == type_oid::kInt4 ? field.value.as<std::int32_t>()
                                               : field.value.as<std::int64_t>();
    }
    static void write_integer(protozero::pbf_writer& writer, std::int64_t number) {
        number >= 0 ? writer.add_uint64(kUnsigned, static_cast<std::uint64_t>(number))
                    : writer.add_sint64(kSigned, number);
    }

    void add_tag(std::string_view key, auto write_value) {
        std::string value;
        protozero::pbf_writer writer(value);
        write_value(writer);
        tags_.push_back(index_in(keys_, std::string(key)));
        tags_.push_back(index_in(values_, std::move(value)));
    }

    /// The scalar members of a jsonb object become attributes.
    void add_members(JsonbView object) {
        for (std::size_t i = 0; object.is_object() && i < object.size(); ++i) {
            const JsonbView member = object.member(i);
            if (!member.is_scalar() || member.kind() == JsonKind::kNull) continue;
            add_tag(object.key(i), [&](protozero::pbf_writer& writer) {
                if (member.kind() == JsonKind::kString)
                    return writer.add_string(kString, std::string(member.text()));
                if (member.kind() != JsonKind::kNumber)
                    return writer.add_bool(kBool, member.kind() == JsonKind::kTrue);
                if (const auto integer = jsonb_integer(member))
                    return write_integer(writer, *integer);
                writer.add_double(kDouble,
                                  std::strtod(std::string(member.text()).c_str(), nullptr));
            });
        }
    }

    void add_field(const RecordField& field) {
        if (field.type == type_oid::kJsonb)
            return add_members(JsonbView(field.value.as<std::string_view>()));
        add_tag(field.name, [&](protozero::pbf_writer& writer) {
            if (is_integer(field.type)) return write_integer(writer, integer_of(field));
            if (field.type == type_oid::kBool)
                return writer.add_bool(kBool, field.value.as<bool>());
            if (field.type == type_oid::kFloat4)
                return writer.add_float(kFloat, field.value.as<float>());
            if (field.type == type_oid::kFloat8)
                return writer.add_double(kDouble, field.value.as<double>());
            writer.add_string(kString, printed_text(field.type, field.value, {}));
        });
    }

    static std::vector<std::uint32_t> commands_of(const Geometry& geometry) {
        enum : std::uint32_t { kMoveTo = 1, kLineTo = 2, kClosePath = 7 };
        std::vector<std::uint32_t> out;
        const auto command = [&](std::uint32_t id, std::size_t count) {
            out.push_back(id | static_cast<std::uint32_t>(count) << 3);
        };
        std::int32_t cursor[2] = {};
        const auto move = [&](const Position& to) {
            for (int axis = 0; axis < 2; ++axis) {
                if (!(std::fabs(to[axis]) < 0x1p30))
                    fail(Error(SqlState::kInternalError, "a coordinate is too large for a tile")
                             .hint("Convert the geometry with ST_AsMVTGeom()."));
                const auto next = static_cast<std::int32_t>(to[axis]);
                out.push_back(protozero::encode_zigzag32(next - std::exchange(cursor[axis], next)));
            }
        };
        if (geometry.dimension() == 0)
            return command(kMoveTo, geometry.point_count()), each_position(geometry, move), out;
        const bool is_area = geometry.dimension() == 2;
        each_sequence(geometry, [&](const Geometry& line) {
            if (line.points.size() < 2u + is_area) return;
            command(kMoveTo, 1);
            move(line.points[0]);
            command(kLineTo, line.points.size() - 1 - is_area);
            std::for_each(line.points.begin() + 1, line.points.end() - is_area, move);
            if (is_area) command(kClosePath, 1);
        });
        return out;
    }

    const OptionalText geometry_column_, id_column_;
    std::vector<std::string> features_;
    Table keys_, values_;
    std::vector<std::uint32_t> tags_;  // of the current feature
};

void finish_tile(const GatheredRows& rows, Vector& out, std::size_t row) {
    const std::int32_t extent = rows.parameter<std::int32_t>(1).value_or(kDefaultTileExtent);
    if (extent <= 0) fail("the extent must be positive");
    TileLayer layer(rows.parameter<std::string_view>(2), rows.parameter<std::string_view>(3));
    for (const std::string_view record : rows.values()) layer.add(record);
    out.set(row, Datum::of<std::string_view>(
                     layer.encode(rows.parameter<std::string_view>(0).value_or("default"),
                                  static_cast<std::uint32_t>(extent))));
}

constexpr Definition kTiles[] = {
    lenient<tile_geometry>("st_asmvtgeom(geom geometry, bounds box2d, extent int4 = 4096, buffer "
                           "int4 = 256, clip_geom bool = true) -> geometry"),
    gathering<finish_tile, true>("st_asmvt(record; text; int4; text; text) -> bytea"),
};

}  // namespace

Definitions tiles() {
    return kTiles;
}

}  // namespace aerolith::postgis
