#include <bit>

#include "extensions/postgis/formats/formats.h"
#include "extensions/postgis/functions/shared.h"
#include "extensions/postgis/parts.h"
#include "types/type_parts.h"

namespace aerolith::postgis {
namespace {

/// A type modifier: `srid << 8 | kind << 2 | z << 1 | m`, as in PostGIS, where clients read it from pg_attribute.
Geometry shape_of_modifier(std::int32_t typmod) {
    if (typmod < 0) return {Kind::kAny};
    return {static_cast<Kind>(typmod >> 2 & 15), (typmod & 2) != 0, (typmod & 1) != 0, typmod >> 8};
}

std::string modifier_type(std::int32_t typmod) {
    const Geometry shape = shape_of_modifier(typmod);
    return fmt::format("{}{}{}", name_of(shape.kind), shape.has_z ? "Z" : "",
                       shape.has_m ? "M" : "");
}

std::int32_t modifier_srid(std::int32_t typmod) {
    return shape_of_modifier(typmod).srid;
}
OptionalInt modifier_dimensions(std::int32_t typmod) {
    return typmod < 0 ? std::nullopt : OptionalInt(shape_of_modifier(typmod).ordinates());
}

std::string print_modifier(std::int32_t typmod) {
    if (typmod <= 0) return {};
    return modifier_srid(typmod) != 0
               ? fmt::format("({},{})", modifier_type(typmod), modifier_srid(typmod))
               : fmt::format("({})", modifier_type(typmod));
}

/// Returns the modifier for a name such as PointZM, or nullopt.
std::optional<std::int32_t> modifier_named(std::string_view name) {
    name = trim_spaces(name);
    std::int32_t flags = 0;
    for (const char suffix : {'m', 'z'})
        if (!name.empty() && (name.back() | 0x20) == suffix)
            name.remove_suffix(1), flags |= suffix == 'm' ? 1 : 2;
    const std::optional<Kind> kind = kind_named(name);
    return kind ? std::optional(static_cast<std::int32_t>(*kind) << 2 | flags) : std::nullopt;
}

template <bool is_geography>
Result<std::int32_t> parse_modifiers(std::span<const std::string> words) {
    return caught([&] {
        const std::optional<std::int32_t> shape =
            words.size() <= 2 ? modifier_named(words[0]) : std::nullopt;
        if (!shape)
            fail_parameter(
                "invalid type modifier: expected a geometry type such as PointZ, and optionally an "
                "SRID");
        std::int32_t srid = 0;
        if (words.size() == 2)
            srid =
                clamped_srid(must(parse_typed(words[1], {type_oid::kInt4}, {})).as<std::int32_t>());
        if (is_geography) check_geography_srid(srid = srid == 0 ? kWgs84 : srid);
        return srid << 8 | *shape;
    });
}

/// Returns the name of a type in the style of the type modifier, or in upper case without Z, as geometry_columns shows it.
std::optional<std::string> type_name(std::string_view name, std::int32_t ordinates,
                                     bool is_modifier_style) {
    const std::optional<std::int32_t> named = modifier_named(name);
    if (!named || ordinates < 2 || ordinates > 4) return std::nullopt;
    const std::int32_t flags = ordinates == 2 ? 0 : ordinates == 4 ? 3 : (*named & 3) == 1 ? 1 : 2;
    if (*named & 3 & ~flags) return std::nullopt;
    return is_modifier_style ? modifier_type(*named | flags)
                             : with_ascii_upper(modifier_type((*named & ~3) | (flags == 1)));
}

/// Appends a stored value that has passed the checks of a type modifier. A value without an SRID gets that of the type.
void append_fitted(Stored value, std::int32_t typmod, std::string& out) {
    const Geometry wanted = shape_of_modifier(typmod);
    Geometry given = value.header();
    const std::size_t start = out.size();
    if (wanted.is(Kind::kPoint) && given.is(Kind::kMultiPoint) && value.is_empty())
        Stored::encode(given = given.like(Kind::kPoint), out);
    else
        out += value.bytes();
    if (typmod < 0) return;
    if (wanted.srid != 0 && given.srid != 0 && wanted.srid != given.srid)
        fail_parameter("the SRID of the value is {}, but that of the column or cast is {}",
                       given.srid, wanted.srid);
    if (wanted.srid != 0) store_little(&out[start], wanted.srid);
    if (!wanted.is(Kind::kAny) && !given.is(wanted.kind) &&
        !(wanted.is(Kind::kCollection) && given.is_multi() && given.kind < Kind::kCollection))
        fail_parameter("the value is a {}, but the column or cast requires a {}",
                       name_of(given.kind), name_of(wanted.kind));
    if (wanted.has_z != given.has_z || wanted.has_m != given.has_m)
        fail_parameter("the value {} the ordinate {}, unlike the column or cast",
                       (wanted.has_z != given.has_z ? given.has_z : given.has_m) ? "has" : "lacks",
                       wanted.has_z != given.has_z ? 'Z' : 'M');
}

/// Runs the body of an input function, which appends to its string.
Result<Datum> as_input(auto body) {
    TRY(caught(body));
    return Datum();
}

template <bool is_geography>
void append_input(Geometry geometry, std::int32_t typmod, std::string& out) {
    std::string bytes;
    Stored::encode(is_geography ? to_geography(std::move(geometry)) : geometry, bytes);
    append_fitted(Stored(bytes), typmod, out);
}

/// Returns the position of the center on a Z-order curve, so that sorting keeps near shapes together. Empty ones are first.
std::uint64_t curve_position(Stored value) {
    if (value.is_empty()) return 0;
    const Bounds box = value.box();
    const Position center = between(box.low, box.high, 0.5);
    std::uint64_t position = 0;
    for (int axis = 0; axis < 2; ++axis) {
        const auto bits = std::bit_cast<std::uint32_t>(
            std::isnan(center[axis]) ? 0.0f
                                     : static_cast<float>(std::clamp(center[axis], -1e38, 1e38)));
        std::uint64_t spread = bits >> 31 ? ~bits : bits | 1u << 31;
        for (const auto& [shift, mask] : {std::pair{16, 0x0000ffff0000ffffu},
                                          {8, 0x00ff00ff00ff00ffu},
                                          {4, 0x0f0f0f0f0f0f0f0fu},
                                          {2, 0x3333333333333333u},
                                          {1, 0x5555555555555555u}})
            spread = (spread | spread << shift) & mask;
        position |= spread << axis;
    }
    return position;
}

template <bool is_geography>
void describe_shape(TypeInfo& type) {
    using Bytes = std::string_view;
    type.parse = [](Bytes text, std::int32_t typmod, const FormatSettings&, std::string& out) {
        return as_input([&] { append_input<is_geography>(read_any_text(text), typmod, out); });
    };
    // The checks of ST_GeomFromWKB would reject values that the type can hold, such as an invalid ring.
    type.receive = [](Bytes wire, std::int32_t typmod, std::string& out) {
        return as_input([&] { append_input<is_geography>(read_wkb(wire), typmod, out); });
    };
    type.send = [](Datum value, std::string& out) {
        out += write_wkb(Stored(value.as<Bytes>()).decode(), Dialect::kExtended);
    };
    type.print = [](Datum value, const FormatSettings&, std::string& out) {
        out += hex_of(write_wkb(Stored(value.as<Bytes>()).decode(), Dialect::kExtended));
    };
    type.apply_typmod = [](Datum value, std::int32_t typmod, bool, std::string& out) {
        return as_input([&] { append_fitted(Stored(value.as<Bytes>()), typmod, out); });
    };
    type.print_typmod = print_modifier;
    type.compare = [](Datum left, Datum right) {
        const auto key = [](Datum value) {
            return std::pair(curve_position(Stored(value.as<Bytes>())), value.as<Bytes>());
        };
        const std::strong_ordering order = key(left) <=> key(right);
        return order < 0 ? -1 : order > 0 ? 1 : 0;
    };
    type.hash = [](Datum value) { return hash_bytes(value.as<Bytes>()); };
    type.encode_key = [](Datum value, std::string& out) {
        append_big(out, curve_position(Stored(value.as<Bytes>())));
        append_escaped_key(value.as<Bytes>(), out);
    };
}

/// Removes numbers that are separated by whitespace from the start of `text`.
std::vector<double> take_numbers(std::string_view& text) {
    std::vector<double> numbers;
    while (const OptionalReal number = take_number(text = trim_spaces(text)))
        numbers.push_back(*number);
    return numbers;
}

/// Makes the binary format of a type its text.
void send_as_text(TypeInfo& type) {
    type.send = [](const TypeInfo& self, Datum value, std::string& out) {
        self.print(value, {}, out);
    };
    type.receive = [](const TypeInfo& self, std::string_view wire, std::int32_t typmod,
                      std::string& out) { return self.parse(wire, typmod, {}, out); };
    type.send.serve(type);
    type.receive.serve(type);
}

template <int axes>
void describe_box(TypeInfo& type) {
    send_as_text(type);
    static constexpr std::string_view kStart = axes == 2 ? "BOX(" : "BOX3D(";
    type.parse = [](std::string_view text, std::int32_t, const FormatSettings&, std::string& out) {
        return as_input([&] {
            const bool has_start = with_ascii_upper(text.substr(0, kStart.size())) == kStart;
            text.remove_prefix(has_start ? kStart.size() : 0);
            std::vector<double> low = take_numbers(text),
                                high = take_numbers(text = text.substr(text.starts_with(',')));
            if (!has_start || (text != ")" && !text.empty()) || low.size() != high.size() ||
                low.size() < 2 || low.size() > axes)
                fail("invalid box: expected {}{})", kStart,
                     axes == 2 ? "xmin ymin,xmax ymax" : "xmin ymin zmin,xmax ymax zmax");
            low.resize(3), high.resize(3);
            SpatialBox box{{{low[0], low[1], low[2]}, {low[0], low[1], low[2]}}};
            box.bounds.add({high[0], high[1], high[2]});
            append_little(out, box);
        });
    };
    type.print = [](Datum value, const FormatSettings&, std::string& out) {
        const Bounds box = load_little<SpatialBox>(value.as<std::string_view>().data()).bounds;
        append_position(box.low, axes, ' ', kDefaultDigits, out += kStart);
        append_position(box.high, axes, ' ', kDefaultDigits, out += ',');
        out += ')';
    };
}

/// A value is a Spheroid, followed by its name.
void describe_spheroid(TypeInfo& type) {
    send_as_text(type);
    type.parse = [](std::string_view text, std::int32_t, const FormatSettings&, std::string& out) {
        return as_input([&] {
            const std::size_t end = text.starts_with("SPHEROID") && text.find('"') == 9
                                        ? text.find("\",", 10)
                                        : text.npos;
            std::string_view rest = end != text.npos ? text.substr(end + 2) : "";
            const std::vector<double> axis = take_numbers(rest),
                                      inverse =
                                          take_numbers(rest = rest.substr(rest.starts_with(',')));
            if (axis.size() != 1 || inverse.size() != 1)
                fail("invalid spheroid: expected SPHEROID[\"name\",major axis,inverse flattening]");
            append_little(out, Spheroid{axis[0], inverse[0] == 0 ? 0 : 1 / inverse[0]});
            out += text.substr(10, end - 10);
        });
    };
    type.print = [](Datum value, const FormatSettings&, std::string& out) {
        const auto bytes = value.as<std::string_view>();
        const auto spheroid = load_little<Spheroid>(bytes.data());
        out += fmt::format("SPHEROID(\"{}\",{:.15g},{:.15g})", bytes.substr(sizeof spheroid),
                           spheroid.major_axis,
                           spheroid.flattening == 0 ? 0 : 1 / spheroid.flattening);
    };
}

constexpr Definition kModifierFunctions[] = {
    strict<modifier_type>("postgis_typmod_type(int4) -> text"),
    strict<modifier_srid>("postgis_typmod_srid(int4) -> int4"),
    strict<modifier_dimensions>("postgis_typmod_dims(int4) -> int4"),
    strict<type_name>("postgis_type_name(geomname varchar, coord_dimension int4, use_new_name bool "
                      "= true) -> varchar"),
};

}  // namespace

std::vector<NativeType> spatial_types() {
    return {{.name = "geometry",
             .describe = describe_shape<false>,
             .spatial = &index_class(false),
             .parse_modifiers = parse_modifiers<false>,
             .delimiter = ':'},
            {.name = "geography",
             .describe = describe_shape<true>,
             .spatial = &index_class(true),
             .parse_modifiers = parse_modifiers<true>,
             .delimiter = ':'},
            {"box2d", describe_box<2>},
            {"box3d", describe_box<3>},
            {"spheroid", describe_spheroid}};
}

Definitions modifier_functions() {
    return kModifierFunctions;
}

}  // namespace aerolith::postgis
