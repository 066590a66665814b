#include <charconv>

#include "extensions/postgis/formats/formats.h"
#include "types/type_parts.h"

namespace aerolith::postgis {
namespace {

class WktReader {
  public:
    explicit WktReader(std::string_view text) : text_(text), rest_(text) {}

    Geometry read() {
        double srid = 0;
        if (skip_word("srid")) {
            expect('=');
            srid = take_number(rest_).value_or(0.5);
            if (srid != std::rint(srid) || std::fabs(srid) > 1e18)
                reject("expected an integer SRID");
            expect(';');
        }
        Geometry geometry = read_named(0);
        if (!trim_spaces(rest_).empty()) reject("unexpected text after the geometry");
        const bool has_z = tag_ ? tag_->first : ordinates_ > 2,
                   has_m = tag_ ? tag_->second : ordinates_ > 3;
        if (ordinates_ != 0 && ordinates_ != 2 + has_z + has_m)
            reject("the coordinates do not match the declared dimensions");
        if (has_m && !has_z)
            each_position(geometry, [](Position& position) { position.m = position.z; });
        geometry.set_system(clamped_srid(static_cast<std::int64_t>(srid)), has_z, has_m);
        check_structure(geometry);
        return geometry;
    }

  private:
    [[noreturn]] void reject(std::string_view reason) const {
        fail(error(SqlState::kInternalError, "invalid WKT: {}", reason)
                 .detail(fmt::format("The error is after byte {} of the text.",
                                     text_.size() - rest_.size())));
    }
    char peek() {
        while (!rest_.empty() && is_space(rest_[0])) rest_.remove_prefix(1);
        return rest_.empty() ? '\0' : rest_[0];
    }
    bool skip(char c) {
        if (peek() != c) return false;
        rest_.remove_prefix(1);
        return true;
    }
    void expect(char c) {
        if (!skip(c)) reject(fmt::format("expected \"{}\"", c));
    }
    bool skip_word(std::string_view lower) {
        peek();
        if (!equals_ignoring_case(rest_.substr(0, lower.size()), lower)) return false;
        rest_.remove_prefix(lower.size());
        return true;
    }

    /// No name of a kind is a prefix of another.
    std::optional<Kind> take_kind() {
        peek();
        for (auto kind = Kind::kPoint; kind <= Kind::kTin;
             kind = static_cast<Kind>(static_cast<int>(kind) + 1))
            if (skip_word(with_ascii_lower(name_of(kind)))) return kind;
        return std::nullopt;
    }

    Geometry read_named(int depth) {
        const std::optional<Kind> kind = take_kind();
        if (!kind) reject("expected the name of a geometry type");
        if (const std::pair tag{skip_word("z"), skip_word("m")}; tag.first || tag.second) {
            if (tag_ && tag != tag_) reject("the parts have different dimensions");
            tag_ = tag;
        }
        return read_body(*kind, depth);
    }

    Position read_position() {
        Position position;
        int count = 0;
        for (; count < 4 && peek() != ',' && peek() != ')'; ++count) {
            const std::optional<double> number = take_number(rest_);
            if (!number ||
                !(rest_.empty() || is_space(rest_[0]) || rest_[0] == ',' || rest_[0] == ')'))
                reject("expected a number");
            position[count] = *number;
        }
        if (count < 2) reject("a point needs at least two coordinates");
        if (ordinates_ != 0 && count != ordinates_) reject("the points have different dimensions");
        ordinates_ = count;
        return position;
    }

    Geometry read_part(const Geometry& whole, int depth) {
        const Kind plain = plain_part_kind(whole.kind);
        const char next = static_cast<char>(peek() | 0x20);
        if (whole.is(Kind::kMultiPoint) && peek() != '(' && next != 'e')
            return whole.point(read_position());
        if (plain != Kind::kAny && (peek() == '(' || next == 'e')) return read_body(plain, depth);
        if (!whole.is(Kind::kCollection) &&
            (whole.kind < Kind::kCompoundCurve || whole.kind > Kind::kMultiSurface))
            reject("expected \"(\"");
        Geometry part = read_named(depth);
        if (!can_contain(whole.kind, part.kind))
            reject(
                fmt::format("a {} cannot contain a {}", name_of(whole.kind), name_of(part.kind)));
        return part;
    }

    Geometry read_body(Kind kind, int depth) {
        check_depth(depth);
        Geometry geometry{kind};
        if (skip_word("empty")) return geometry;
        expect('(');
        do {
            if (geometry.has_points())
                geometry.points.push_back(read_position());
            else
                geometry.parts.push_back(read_part(geometry, depth + 1));
        } while (kind != Kind::kPoint && kind != Kind::kTriangle && skip(','));
        expect(')');
        return geometry;
    }

    const std::string_view text_;
    std::string_view rest_;
    int ordinates_ = 0;                         // of the positions so far
    std::optional<std::pair<bool, bool>> tag_;  // whether Z and M are declared
};

struct WktWriter {
    void write_named(const Geometry& geometry) {
        out += with_ascii_upper(name_of(geometry.kind));
        if (dialect == Dialect::kExtended && root.has_m && !root.has_z) out += 'M';
        if (dialect == Dialect::kIso && root.ordinates() > 2)
            out += !root.has_m ? " Z " : root.has_z ? " ZM " : " M ";
        write_body(geometry, true);
    }

    void write_body(const Geometry& geometry, bool has_parentheses) {
        if (geometry.has_members() ? geometry.parts.empty() : geometry.is_empty()) {
            out += std::isalpha(out.back()) ? " EMPTY" : "EMPTY";
            return;
        }
        if (has_parentheses) out += '(';
        for (Position position : geometry.points) {
            if (!root.has_z) position.z = position.m;
            append_position(position, root.ordinates(), ' ', digits, out);
            out += ',';
        }
        for (const Geometry& part : geometry.parts) {
            if (part.kind == plain_part_kind(geometry.kind))
                write_body(part, dialect == Dialect::kIso || !part.is(Kind::kPoint));
            else
                write_named(part);
            out += ',';
        }
        out.pop_back();
        if (has_parentheses) out += ')';
    }

    const Geometry& root;
    const Dialect dialect;
    const int digits;
    std::string out = {};
};

/// Keeps the first `count` digits, and returns whether the rounding has carried into a new first digit.
bool round_digits(std::string& digits, int count) {
    if (count >= std::ssize(digits)) return false;
    const auto keep = static_cast<std::size_t>(std::max(count, 0));
    const bool is_odd = keep > 0 && digits[keep - 1] % 2 == 1;
    const bool rounds_up =
        count >= 0 &&
        (digits[keep] > '5' || (digits[keep] == '5' && (digits.size() > keep + 1 || is_odd)));
    digits.resize(keep);
    while (!digits.empty() && digits.back() == (rounds_up ? '9' : '0')) digits.pop_back();
    if (!rounds_up) return false;
    if (digits.empty()) return digits = "1", true;
    ++digits.back();
    return false;
}

}  // namespace

void append_number(double number, int digits, std::string& out) {
    if (!std::isfinite(number))
        return void(out += std::isnan(number) ? "NaN" : number < 0 ? "-Infinity" : "Infinity");
    if (number == 0) return void(out += '0');
    const double size = std::fabs(number);
    char buffer[32] = {};
    std::to_chars(buffer, buffer + sizeof buffer - 1, size, std::chars_format::scientific);
    const char* mark = std::strchr(buffer, 'e');
    int exponent = std::atoi(mark + 1);
    std::string kept(static_cast<const char*>(buffer), mark);
    std::erase(kept, '.');
    const bool is_scientific = size >= 1e15 || size <= 1e-8;
    exponent += round_digits(kept, 1 + std::clamp(digits, 0, 40) + (is_scientific ? 0 : exponent));
    if (kept.empty()) return void(out += '0');
    const int whole = is_scientific ? 1 : exponent + 1;
    if (whole <= 0)
        kept.insert(0, "0." + std::string(static_cast<std::size_t>(-whole), '0'));
    else if (whole < std::ssize(kept))
        kept.insert(static_cast<std::size_t>(whole), ".");
    else
        kept.resize(static_cast<std::size_t>(whole), '0');
    if (number < 0) out += '-';
    out += kept;
    if (is_scientific) out += fmt::format("e{:+}", exponent);
}

void append_position(const Position& position, int axes, char separator, int digits,
                     std::string& out) {
    for (int axis = 0; axis < axes; ++axis) {
        if (axis > 0) out += separator;
        append_number(position[axis], digits, out);
    }
}

std::optional<double> take_number(std::string_view& text) {
    double number = 0;
    const auto [end, problem] = std::from_chars(text.begin(), text.end(), number);
    if (end == text.begin()) return std::nullopt;
    if (problem != std::errc())
        number = std::strtod(std::string(text.begin(), end).c_str(), nullptr);
    text = {end, text.end()};
    return number;
}

Geometry read_wkt(std::string_view text) {
    return WktReader(text).read();
}

std::string write_wkt(const Geometry& geometry, Dialect dialect, int digits) {
    WktWriter writer{geometry, dialect, digits};
    if (dialect == Dialect::kExtended && geometry.srid != 0)
        writer.out = fmt::format("SRID={};", geometry.srid);
    writer.write_named(geometry);
    return std::move(writer.out);
}

}  // namespace aerolith::postgis
