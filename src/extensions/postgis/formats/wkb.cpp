#include <charconv>

#include "common/bytes.h"
#include "extensions/postgis/formats/formats.h"
#include "types/type_parts.h"

namespace aerolith::postgis {
namespace {

constexpr std::uint32_t kWkbZ = 0x80000000, kWkbM = 0x40000000, kWkbSrid = 0x20000000;

std::uint32_t wkb_code(Kind kind) {
    return kind == Kind::kPolyhedralSurface ? 15
           : kind == Kind::kTin             ? 16
           : kind == Kind::kTriangle        ? 17
                                            : static_cast<std::uint32_t>(kind);
}

Kind kind_of_wkb(std::uint32_t code) {
    for (auto kind = Kind::kPoint; kind <= Kind::kTin;
         kind = static_cast<Kind>(static_cast<int>(kind) + 1))
        if (wkb_code(kind) == code) return kind;
    fail("invalid WKB: unknown geometry type {}", code);
}

class WkbReader {
  public:
    explicit WkbReader(std::string_view bytes) : rest_(bytes) {}

    Geometry read(int depth) {
        check_depth(depth);
        const auto order = take<std::uint8_t>();
        if (order > 1) fail("invalid WKB: unknown byte order {}", order);
        is_big_endian_ = order == 0;
        const auto type = take<std::uint32_t>();
        const std::uint32_t code = type & 0x0fffffff, thousands = code / 1000;
        Geometry geometry{kind_of_wkb(thousands > 3 ? code : code % 1000),
                          (type & kWkbZ) || thousands % 2 == 1, (type & kWkbM) || thousands >= 2};
        if (type & kWkbSrid) geometry.srid = clamped_srid(take<std::int32_t>());
        if (geometry.is(Kind::kPoint)) {
            read_positions(1, geometry);
            if (std::isnan(geometry.points[0].x) && std::isnan(geometry.points[0].y))
                geometry.points.clear();
        } else if (geometry.has_points()) {
            read_positions(take<std::uint32_t>(), geometry);
        } else {
            for (auto count = take<std::uint32_t>(); count > 0; --count) read_part(geometry, depth);
        }
        if (geometry.is(Kind::kTriangle) && geometry.parts.size() > 1)
            fail("invalid WKB: a triangle has only one ring");
        return geometry;
    }

  private:
    template <class T>
    T take() {
        if (rest_.size() < sizeof(T)) fail("invalid WKB: the data ends too early");
        const T value = load_little<T>(std::exchange(rest_, rest_.substr(sizeof(T))).data());
        return is_big_endian_ ? byte_swap(value) : value;
    }

    void read_positions(std::size_t count, Geometry& geometry) {
        geometry.points.reserve(std::min(count, rest_.size() / 16));
        const auto next = [&](bool is_present) {
            return is_present ? std::bit_cast<double>(take<std::uint64_t>()) : 0;
        };
        for (; count > 0; --count)
            geometry.points.push_back(
                {next(true), next(true), next(geometry.has_z), next(geometry.has_m)});
    }

    void read_part(Geometry& whole, int depth) {
        if (!whole.has_members())
            return read_positions(take<std::uint32_t>(), whole.parts.emplace_back(whole.line({})));
        const Geometry& part = whole.parts.emplace_back(read(depth + 1));
        if (!can_contain(whole.kind, part.kind))
            fail("invalid WKB: a {} cannot contain a {}", name_of(whole.kind), name_of(part.kind));
        if (part.has_z != whole.has_z || part.has_m != whole.has_m)
            fail("invalid WKB: the parts have different dimensions");
    }

    std::string_view rest_;
    bool is_big_endian_ = false;
};

struct WkbWriter {
    template <class T>
    void put(T value) {
        append_little(out, is_big_endian ? byte_swap(value) : value);
    }

    void write_position(const Position& position) {
        for (int axis = 0; axis < 4; ++axis)
            if (axis < 2 || (axis == 2 ? root.has_z : root.has_m))
                put(std::bit_cast<std::uint64_t>(position[axis]));
    }

    void write_points(const Geometry& sequence) {
        put(static_cast<std::uint32_t>(sequence.points.size()));
        for (const Position& position : sequence.points) write_position(position);
    }

    void write(const Geometry& geometry) {
        const bool has_srid = dialect == Dialect::kExtended && &geometry == &root && root.srid != 0;
        out += static_cast<char>(!is_big_endian);
        put(wkb_code(geometry.kind) +
            (dialect == Dialect::kIso
                 ? root.has_z * 1000u + root.has_m * 2000u
                 : root.has_z * kWkbZ + root.has_m * kWkbM + has_srid * kWkbSrid));
        if (has_srid) put(root.srid);
        if (geometry.is(Kind::kPoint))
            return write_position(geometry.is_empty() ? Position{NAN, NAN, NAN, NAN}
                                                      : geometry.points[0]);
        if (geometry.has_points()) return write_points(geometry);
        // Only the extended form keeps the empty parts of an empty geometry.
        if (dialect == Dialect::kIso && geometry.is_empty()) return put(0u);
        put(static_cast<std::uint32_t>(geometry.parts.size()));
        for (const Geometry& part : geometry.parts)
            geometry.has_members() ? write(part) : write_points(part);
    }

    const Geometry& root;
    const Dialect dialect;
    const bool is_big_endian;
    std::string out = {};
};

std::string bytes_of_hex(std::string_view hex) {
    if (hex.size() % 2 != 0) fail("invalid WKB: odd number of hexadecimal digits");
    const auto digit = [](char c) {
        if (c >= '0' && c <= '9') return c - '0';
        if ((c | 0x20) < 'a' || (c | 0x20) > 'f') fail("invalid WKB: not a hexadecimal digit");
        return (c | 0x20) - 'a' + 10;
    };
    std::string bytes(hex.size() / 2, '\0');
    for (std::size_t i = 0; i < bytes.size(); ++i)
        bytes[i] = static_cast<char>(digit(hex[2 * i]) << 4 | digit(hex[2 * i + 1]));
    return bytes;
}

}  // namespace

Geometry read_wkb(std::string_view bytes) {
    Geometry geometry = WkbReader(bytes).read(0);
    if (geometry.has_members()) geometry.set_system(geometry.srid, geometry.has_z, geometry.has_m);
    return geometry;
}

std::string write_wkb(const Geometry& geometry, Dialect dialect, bool is_big_endian) {
    WkbWriter writer{geometry, dialect, is_big_endian};
    writer.write(geometry);
    return std::move(writer.out);
}

std::string hex_of(std::string_view bytes) {
    constexpr std::string_view kDigits = "0123456789ABCDEF";
    std::string hex(bytes.size() * 2, '\0');
    for (std::size_t i = 0; i < bytes.size(); ++i) {
        hex[2 * i] = kDigits[static_cast<unsigned char>(bytes[i]) >> 4];
        hex[2 * i + 1] = kDigits[bytes[i] & 15];
    }
    return hex;
}

Geometry read_any_text(std::string_view text) {
    if (text.starts_with('0')) return read_wkb(bytes_of_hex(text));
    if (text.starts_with('{')) return read_geojson(text, 0);
    const std::size_t end =
        equals_ignoring_case(text.substr(0, 5), "srid=") ? text.find(";0") : text.npos;
    if (end == text.npos) return read_wkt(text);
    std::int64_t srid = 0;
    if (std::from_chars(&text[5], &text[end], srid).ptr != &text[end])
        fail("invalid WKT: expected an integer SRID");
    Geometry geometry = read_wkb(bytes_of_hex(text.substr(end + 1)));
    geometry.set_system(clamped_srid(srid), geometry.has_z, geometry.has_m);
    return geometry;
}

}  // namespace aerolith::postgis
