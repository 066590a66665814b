// TWKB, encoded polylines, geohashes, and degrees as text.
#include "common/varint.h"
#include "extensions/postgis/formats/formats.h"

namespace aerolith::postgis {
namespace {

enum TwkbFlag { kTwkbBox = 1, kTwkbSize = 2, kTwkbIds = 4, kTwkbDimensions = 8, kTwkbEmpty = 16 };

/// Scaled ordinates. They are unsigned, so that differences wrap around.
using Scaled = std::array<std::uint64_t, 4>;

std::uint64_t zigzag(std::uint64_t number) {
    return number << 1 ^ (0 - (number >> 63));
}
std::uint64_t unzigzag(std::uint64_t number) {
    return number >> 1 ^ (0 - (number & 1));
}
std::uint64_t scaled(double number, double factor) {
    if (!(std::fabs(number * factor) < 0x1p62))
        fail("coordinate {} is too large for this precision", number);
    return static_cast<std::uint64_t>(std::llround(number * factor));
}
double unscaled(std::uint64_t number, double factor) {
    return static_cast<double>(static_cast<std::int64_t>(number)) / factor;
}

/// The axes of a geometry, and the factor of each.
struct TwkbAxes {
    TwkbAxes(const Geometry& model, int xy_digits, int z_digits, int m_digits)
        : factors{std::pow(10, xy_digits), std::pow(10, xy_digits), std::pow(10, z_digits),
                  std::pow(10, m_digits)} {
        if (model.has_z) used.push_back(2);
        if (model.has_m) used.push_back(3);
    }
    Position factors;
    std::vector<int> used{0, 1};
};

class TwkbWriter {
  public:
    TwkbWriter(const Geometry& root, const TwkbStyle& style)
        : style_(style),
          root_(root),
          axes_(root, style.xy_digits, style.z_digits, style.m_digits) {}

    void write(const Geometry& geometry, std::string& out) {
        const Kind kind = geometry.is(Kind::kTriangle) ? Kind::kPolygon
                          : geometry.is(Kind::kTin)    ? Kind::kCollection
                                                       : geometry.kind;
        if (kind > Kind::kCollection) fail("TWKB cannot represent a {}", name_of(kind));
        const bool is_empty = geometry.is_empty(),
                   has_ids = &geometry == &root_ && !style_.ids.empty() && !is_empty;
        const bool has_box = style_.has_boxes && !is_empty, has_more_axes = root_.ordinates() > 2;
        out += static_cast<char>(static_cast<std::uint64_t>(kind) |
                                 zigzag(static_cast<std::uint64_t>(style_.xy_digits)) << 4);
        out += static_cast<char>(has_box * kTwkbBox | style_.has_sizes * kTwkbSize |
                                 has_ids * kTwkbIds | has_more_axes * kTwkbDimensions |
                                 is_empty * kTwkbEmpty);
        if (has_more_axes)
            out += static_cast<char>(root_.has_z | root_.has_m << 1 | style_.z_digits << 2 |
                                     style_.m_digits << 5);
        std::string body;
        if (has_box) write_box(*bounds_of(geometry, true), body);
        last_ = {};
        if (!is_empty) write_body(geometry, kind, has_ids, body);
        if (style_.has_sizes) append_varint(out, body.size());
        out += body;
    }

  private:
    void write_box(const Bounds& box, std::string& out) const {
        for (const int axis : axes_.used) {
            const std::uint64_t low = scaled(box.low[axis], axes_.factors[axis]);
            append_varint(out, zigzag(low));
            append_varint(out, zigzag(scaled(box.high[axis], axes_.factors[axis]) - low));
        }
    }

    /// Omits repeated positions, as long as `min_count` remain. Returns the number written.
    std::size_t write_positions(const Positions& points, std::size_t min_count, std::string& out) {
        std::size_t count = points.size();
        for (const Position& position : points) {
            Scaled next{};
            for (const int axis : axes_.used)
                next[static_cast<std::size_t>(axis)] = scaled(position[axis], axes_.factors[axis]);
            if (&position != &points[0] && next == last_ && count > min_count) {
                --count;
                continue;
            }
            for (const int axis : axes_.used)
                append_varint(out, zigzag(next[static_cast<std::size_t>(axis)] -
                                          last_[static_cast<std::size_t>(axis)]));
            last_ = next;
        }
        return count;
    }

    void write_body(const Geometry& geometry, Kind kind, bool has_ids, std::string& out,
                    std::size_t min_count = 2) {
        if (geometry.has_points()) {
            std::string positions;
            const std::size_t count = write_positions(geometry.points, min_count, positions);
            if (kind != Kind::kPoint) append_varint(out, count);
            out += positions;
            return;
        }
        // A multipoint cannot represent an empty point.
        std::vector<std::size_t> kept;
        for (std::size_t i = 0; i < geometry.parts.size(); ++i)
            if (kind != Kind::kMultiPoint || !geometry.parts[i].is_empty()) kept.push_back(i);
        append_varint(out, kept.size());
        if (has_ids)
            for (const std::size_t i : kept)
                append_varint(out, zigzag(static_cast<std::uint64_t>(style_.ids.at(i))));
        for (const std::size_t i : kept) {
            const Geometry& part = geometry.parts[i];
            kind == Kind::kCollection
                ? write(part, out)
                : write_body(part, part.kind, false, out, kind == Kind::kPolygon ? 4 : 2);
        }
    }

    const TwkbStyle& style_;
    const Geometry& root_;
    const TwkbAxes axes_;
    Scaled last_{};
};

class TwkbReader {
  public:
    explicit TwkbReader(std::string_view bytes) : rest_(bytes) {}

    Geometry read(int depth) {
        check_depth(depth);
        const int first = take_byte(), flags = take_byte(),
                  more = flags & kTwkbDimensions ? take_byte() : 0;
        if ((first & 15) == 0 || (first & 15) > 7)
            fail("invalid TWKB: unknown geometry type {}", first & 15);
        Geometry geometry{static_cast<Kind>(first & 15), (more & 1) != 0, (more & 2) != 0};
        const TwkbAxes axes(geometry,
                            static_cast<int>(unzigzag(static_cast<std::uint64_t>(first >> 4))),
                            more >> 2 & 7, more >> 5);
        if (flags & kTwkbSize) take();
        if (flags & kTwkbEmpty) return geometry;
        for (std::size_t i = 0; (flags & kTwkbBox) && i < 2 * axes.used.size(); ++i) take();
        last_ = {};
        read_body(geometry, axes, geometry.is_multi() && (flags & kTwkbIds), depth);
        return geometry;
    }

  private:
    int take_byte() {
        if (rest_.empty()) fail("invalid TWKB: the data ends too early");
        return static_cast<unsigned char>(std::exchange(rest_, rest_.substr(1))[0]);
    }
    std::uint64_t take() {
        std::uint64_t number = 0;
        if (!take_varint(rest_, number)) fail("invalid TWKB: the data ends too early");
        return number;
    }

    void read_body(Geometry& geometry, const TwkbAxes& axes, bool has_ids, int depth) {
        const std::uint64_t count = geometry.is(Kind::kPoint) ? 1 : take();
        for (std::uint64_t i = 0; has_ids && i < count; ++i) take();
        for (std::uint64_t i = 0; i < count; ++i) {
            if (geometry.has_points()) {
                Position& position = geometry.points.emplace_back();
                for (const int axis : axes.used)
                    position[axis] =
                        unscaled(last_[static_cast<std::size_t>(axis)] += unzigzag(take()),
                                 axes.factors[axis]);
            } else if (geometry.is(Kind::kCollection)) {
                geometry.parts.push_back(read(depth + 1));
            } else {
                Geometry& part =
                    geometry.parts.emplace_back(geometry.like(plain_part_kind(geometry.kind)));
                read_body(part, axes, false, depth);
                if (geometry.is(Kind::kPolygon) && part.first() && !is_closed(part, false))
                    part.points.push_back(part.points[0]);
            }
        }
    }

    std::string_view rest_;
    Scaled last_{};
};

constexpr std::string_view kGeohashDigits = "0123456789bcdefghjkmnpqrstuvwxyz";
constexpr Bounds kWholeEarth{{-180, -90}, {180, 90}};

/// A run of D, M or S in a pattern of write_degrees().
struct DegreeField {
    std::size_t at = 0, width = 0;
    int decimals = 0;
};

std::string write_angle(double angle, std::string_view directions, std::string pattern) {
    std::vector<DegreeField> fields;
    for (const char letter : {'D', 'M', 'S'}) {
        const std::size_t at = pattern.find(letter);
        if (at == pattern.npos) continue;
        const std::size_t last = pattern.rfind(letter), dot = pattern.find_first_not_of(letter, at);
        const bool has_decimals = dot < last;
        if (std::string_view("DMS").find(letter) != fields.size() ||
            (!fields.empty() && fields.back().decimals > 0) || last - at > 30 ||
            (has_decimals &&
             (pattern[dot] != '.' || pattern.find_first_not_of(letter, dot + 1) < last)))
            fail(
                "invalid pattern: it needs D, optionally M and then S, once each, with decimals "
                "only in the last");
        fields.push_back({at, last - at + 1, has_decimals ? static_cast<int>(last - dot) : 0});
    }
    if (fields.empty() || std::ranges::count(pattern, 'C') > 1)
        fail("invalid pattern: it needs D, and at most one C");
    const std::size_t compass = pattern.find('C');
    if (compass != pattern.npos) pattern[compass] = directions[angle < 0];
    const double scale = std::pow(10, fields.back().decimals);
    double rest = std::round(std::fabs(angle) * std::pow(60, fields.size() - 1) * scale) / scale;
    std::vector<std::pair<DegreeField, double>> values;
    for (std::size_t i = fields.size(); i-- > 1; rest = std::floor(rest / 60))
        values.emplace_back(fields[i], std::fmod(rest, 60));
    values.emplace_back(fields[0], compass == pattern.npos && angle < 0 ? -rest : rest);
    std::ranges::sort(values, std::greater(), [](const auto& each) { return each.first.at; });
    for (const auto& [field, value] : values)
        pattern.replace(field.at, field.width,
                        fmt::format("{:{}.{}f}", value, field.width, field.decimals));
    return pattern;
}

}  // namespace

Geometry read_twkb(std::string_view bytes) {
    Geometry geometry = TwkbReader(bytes).read(0);
    geometry.set_system(0, geometry.has_z, geometry.has_m);
    check_structure(geometry);
    return geometry;
}

std::string write_twkb(const Geometry& geometry, const TwkbStyle& style) {
    if (style.xy_digits < -7 || style.xy_digits > 7 || (style.z_digits | style.m_digits) & ~7)
        fail("the precision of TWKB must be from -7 to 7 for X and Y, and from 0 to 7 for Z and M");
    std::string out;
    TwkbWriter(geometry, style).write(geometry, out);
    return out;
}

Positions read_polyline(std::string_view text, int digits) {
    const auto take = [&] {
        std::uint64_t number = 0;
        for (int shift = 0, group = 32; group & 32; shift += 5, text.remove_prefix(1)) {
            if (text.empty() || text[0] < 63 || shift > 60) fail("invalid encoded polyline");
            group = text[0] - 63;
            number |= static_cast<std::uint64_t>(group & 31) << shift;
        }
        return unzigzag(number);
    };
    Positions points;
    for (std::uint64_t x = 0, y = 0; !text.empty();) {
        y += take();
        x += take();
        points.push_back({unscaled(x, std::pow(10, digits)), unscaled(y, std::pow(10, digits))});
    }
    return points;
}

std::string write_polyline(const Positions& points, int digits) {
    std::string out;
    Scaled last{};
    for (const Position& position : points) {
        for (const int axis : {1, 0}) {
            const std::uint64_t next = scaled(position[axis], std::pow(10, digits));
            std::uint64_t number =
                zigzag(next - std::exchange(last[static_cast<std::size_t>(axis)], next));
            for (; number >= 32; number >>= 5) out += static_cast<char>(63 + (32 | (number & 31)));
            out += static_cast<char>(63 + number);
        }
    }
    return out;
}

Bounds read_geohash(std::string_view text) {
    Bounds cell = kWholeEarth;
    int axis = 0;
    for (const char c : text) {
        const std::size_t digit = kGeohashDigits.find(static_cast<char>(std::tolower(c)));
        if (digit == std::string_view::npos) fail("invalid character in a geohash");
        for (int bit = 4; bit >= 0; --bit, axis ^= 1)
            (digit >> bit & 1 ? cell.low : cell.high)[axis] =
                (cell.low[axis] + cell.high[axis]) / 2;
    }
    return cell;
}

std::string write_geohash(const Bounds& bounds, int length) {
    constexpr int kPointLength = 20;
    if (!kWholeEarth.contains(bounds)) fail("a geohash needs longitudes and latitudes in degrees");
    const Position center = between(bounds.low, bounds.high, 0.5);
    Bounds cell = kWholeEarth;
    std::string hash;
    for (int axis = 0; std::ssize(hash) < (length > 0 ? length : kPointLength);) {
        std::size_t digit = 0;
        for (int bit = 0; bit < 5; ++bit, axis ^= 1) {
            const double middle = (cell.low[axis] + cell.high[axis]) / 2;
            digit = digit << 1 | (center[axis] >= middle);
            (digit & 1 ? cell.low : cell.high)[axis] = middle;
        }
        if (length <= 0 && !cell.contains(bounds)) break;
        hash += kGeohashDigits[digit];
    }
    return hash;
}

std::string write_degrees(const Position& position, std::string_view pattern) {
    Position wrapped{position.x, std::remainder(position.y, 360)};
    if (std::fabs(wrapped.y) > 90) wrapped.x += 180;
    wrap_degrees(wrapped);
    const std::string used(pattern.empty() ? "D°M'S.SSS\"C" : pattern);
    return write_angle(wrapped.y, "NS", used) + " " + write_angle(wrapped.x, "EW", used);
}

void wrap_degrees(Position& position) {
    if (std::fabs(position.x) > 180)
        position.x = std::fabs(position.x) < 180 + 1e-10 ? std::copysign(180, position.x)
                                                         : std::remainder(position.x, 360);
    if (std::fabs(position.y) > 90 + 1e-10) position.y = std::remainder(position.y, 360);
    if (std::fabs(position.y) > 90)
        position.y = std::fabs(position.y) < 90 + 1e-10
                         ? std::copysign(90, position.y)
                         : std::copysign(180, position.y) - position.y;
}

}  // namespace aerolith::postgis
