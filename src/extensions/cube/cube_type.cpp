#include <fmt/ranges.h>

#include <charconv>

#include "extensions/cube/cube.h"
#include "types/floating/floating.h"
#include "types/text/utf8.h"
#include "types/type_parts.h"

namespace aerolith::cube {
namespace {

constexpr char kInvalidCube[] = "invalid input syntax for cube";

class CubeReader {
  public:
    explicit CubeReader(std::string_view text) : rest_(text) { advance(); }

    Result<Cube> read() {
        const bool has_brackets = accept("["), has_parentheses = has_brackets || token_ == "(";
        const Numbers first = TRY(has_parentheses ? corner() : numbers());
        Numbers second = first;
        if (has_brackets || token_ == ",") {
            TRY(expect(","));
            second = TRY(corner());
        }
        if (has_brackets) TRY(expect("]"));
        if (first.size() != second.size())
            return invalid(fmt::format("Different point dimensions in ({}) and ({}).",
                                       fmt::join(first, ","), fmt::join(second, ",")));
        Cube cube;
        for (std::size_t i = 0; i < first.size(); ++i)
            cube.add(TRY(parse_float<double>(first[i])), TRY(parse_float<double>(second[i])));
        TRY(expect(""));
        return cube;
    }

  private:
    using Numbers = std::vector<std::string_view>;

    void advance() {
        rest_ = trim_spaces(rest_.substr(token_.size()));
        double unused = 0;
        const auto [end, failure] = std::from_chars(rest_.data() + rest_.starts_with('+'),
                                                    rest_.data() + rest_.size(), unused);
        is_number_ = failure != std::errc::invalid_argument;
        token_ = is_number_ ? std::string_view(rest_.data(), end)
                            : rest_.substr(0, character_offset(rest_, 1));
    }
    bool accept(std::string_view token) {
        if (token_ != token) return false;
        advance();
        return true;
    }
    static Error invalid(std::string detail) {
        return Error(SqlState::kInvalidTextRepresentation, kInvalidCube).detail(std::move(detail));
    }
    Error unexpected() const {
        return invalid(token_.empty() ? "syntax error at end of input"
                                      : fmt::format("syntax error at or near \"{}\"", token_));
    }
    Status expect(std::string_view token) {
        if (!accept(token)) return unexpected();
        return {};
    }
    Result<Numbers> numbers() {
        Numbers list;
        do {
            if (!is_number_) return unexpected();
            if (list.size() == kMaxDimensions)
                return too_many_dimensions(kInvalidCube, SqlState::kInvalidTextRepresentation);
            list.push_back(token_);
            advance();
        } while (accept(","));
        return list;
    }
    Result<Numbers> corner() {
        TRY(expect("("));
        if (accept(")")) return Numbers();
        Numbers list = TRY(numbers());
        TRY(expect(")"));
        return list;
    }

    std::string_view rest_, token_;
    bool is_number_ = false;
};

Result<Datum> parse_cube(std::string_view text, std::int32_t, const FormatSettings&,
                         std::string& bytes) {
    const Cube cube = TRY(CubeReader(text).read());
    TRY(cube.store(bytes));
    return Datum();
}

void print_cube(Datum value, const FormatSettings& settings, std::string& out) {
    const Cube cube(value.as<std::string_view>());
    for (const std::vector<double>* corner : {&cube.first, &cube.second}) {
        out += corner == &cube.first ? "(" : ",(";
        for (double coordinate : *corner) {
            if (!out.ends_with('(')) out += ", ";
            print_float(coordinate, settings.extra_float_digits, out);
        }
        out += ')';
        if (cube.is_point()) break;
    }
}

// Wire format, big-endian: the number of dimensions (u32), with this bit for a point, and one or two corners (f64).
constexpr std::uint32_t kPointBit = 0x80000000;

void send_cube(Datum value, std::string& out) {
    const Cube cube(value.as<std::string_view>());
    append_big(out, static_cast<std::uint32_t>(cube.size()) | (cube.is_point() ? kPointBit : 0));
    for (const std::vector<double>* corner : {&cube.first, &cube.second}) {
        for (double coordinate : *corner) append_big(out, std::bit_cast<std::uint64_t>(coordinate));
        if (cube.is_point()) break;
    }
}

Result<Datum> receive_cube(std::string_view wire, std::int32_t, std::string& bytes) {
    const auto header = TRY(receive_integer<std::uint32_t>(wire.substr(0, 4)));
    const std::size_t size = header & ~kPointBit, second = header & kPointBit ? 0 : size;
    if (size > kMaxDimensions) return too_many_dimensions("cube dimension is too large");
    TRY(check_binary_size(wire, 4 + 8 * (size + second)));
    for (std::size_t i = 0; i < size; ++i)
        for (std::size_t at : {i, second + i})
            append_little(bytes, load_big<std::uint64_t>(wire.data() + 4 + 8 * at));
    return Datum();
}

/// Orders by the lower corner, the upper corner and the number of dimensions. Zeros are omitted, so that they compare
/// like missing dimensions: the end of a corner (1) sorts between a negative (0) and a positive (2) coordinate.
void encode_cube_key(Datum value, std::string& out) {
    const Cube cube(value.as<std::string_view>());
    for (const bool is_upper : {false, true}) {
        for (std::size_t i = 0; i < cube.size(); ++i) {
            const double coordinate = is_upper ? cube.high(i) : cube.low(i);
            if (coordinate == 0) continue;
            out += coordinate < 0 ? '\0' : '\2';
            out += static_cast<char>(coordinate < 0 ? i : kMaxDimensions - i);
            type_info(type_oid::kFloat8).encode_key(Datum::of(coordinate), out);
        }
        out += '\1';
    }
    out += static_cast<char>(cube.size());
}

}  // namespace

Error too_many_dimensions(std::string message, SqlState state) {
    return Error(state, std::move(message))
        .detail(fmt::format("A cube cannot have more than {} dimensions.", kMaxDimensions));
}

Cube::Cube(std::string_view stored) {
    for (; stored.size() >= 16; stored.remove_prefix(16))
        add(load_little<double>(stored.data()), load_little<double>(stored.data() + 8));
}

Status Cube::store(std::string& out) const {
    if (size() > kMaxDimensions) return too_many_dimensions("can't extend cube");
    for (std::size_t i = 0; i < size(); ++i) {
        append_little(out, first[i]);
        append_little(out, second[i]);
    }
    return {};
}

bool Cube::is_point() const {
    return std::ranges::equal(first, second,
                              [](double a, double b) { return compare_floats(a, b) == 0; });
}

void describe_cube(TypeInfo& type) {
    type.alignment = 'd';
    type.parse = parse_cube;
    type.print = print_cube;
    type.send = send_cube;
    type.receive = receive_cube;
    order_by_key<encode_cube_key>(type);
}

}  // namespace aerolith::cube
