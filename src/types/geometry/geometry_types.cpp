#include "common/bytes.h"
#include "types/behaviours.h"
#include "types/floating/floating.h"
#include "types/geometry/shape_reader.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

/// Prints shapes in PostgreSQL's text format.
class ShapePrinter {
  public:
    ShapePrinter(const FormatSettings& settings, std::string& out)
        : digits_(settings.extra_float_digits), out_(out) {}

    void print(double number) { print_float(number, digits_, out_); }
    void print(Point point) { enclose('(', ')', point.x, point.y); }
    void print(const LineSegment& segment) { enclose('[', ']', segment.from, segment.to); }
    void print(const Box& box) { list(box.high, box.low); }
    void print(const Line& line) { enclose('{', '}', line.a, line.b, line.c); }
    void print(const Circle& circle) { enclose('<', '>', circle.center, circle.radius); }
    void print(const Path& path) {
        print_points(path.points, path.is_closed ? '(' : '[', path.is_closed ? ')' : ']');
    }
    void print(const Polygon& polygon) { print_points(polygon.points, '(', ')'); }

  private:
    template <class First, class... Rest>
    void list(const First& first, const Rest&... rest) {
        print(first);
        ((out_ += ',', print(rest)), ...);
    }
    template <class... Parts>
    void enclose(char open, char close, const Parts&... parts) {
        out_ += open;
        list(parts...);
        out_ += close;
    }
    void print_points(const std::vector<Point>& points, char open, char close) {
        out_ += open;
        for (std::size_t i = 0; i < points.size(); ++i) {
            if (i) out_ += ',';
            print(points[i]);
        }
        out_ += close;
    }

    int digits_;
    std::string& out_;
};

void send_numbers(std::string_view numbers, std::string& out) {
    for (std::size_t at = 0; at < numbers.size(); at += sizeof(double))
        append_big(out, load_little<std::uint64_t>(numbers.data() + at));
}
void receive_numbers(std::string_view wire, std::string& bytes) {
    for (std::size_t at = 0; at < wire.size(); at += sizeof(double))
        append_little(bytes, load_big<std::uint64_t>(wire.data() + at));
}

template <class Shape>
Status check_shape(const Shape&) {
    return {};
}
template <>
Status check_shape<Line>(const Line& line) {
    if (!are_close(line.a, 0.0) || !are_close(line.b, 0.0)) return {};
    return Error(SqlState::kInvalidBinaryRepresentation,
                 "invalid line specification: A and B cannot both be zero");
}
template <>
Status check_shape<Circle>(const Circle& circle) {
    if (!(circle.radius < 0)) return {};
    return Error(SqlState::kInvalidBinaryRepresentation,
                 "invalid radius in external \"circle\" value");
}

template <class Shape>
struct ShapeType {
    static constexpr bool kHasPoints =
        std::is_same_v<Shape, Path> || std::is_same_v<Shape, Polygon>;
    static constexpr std::size_t kMark = std::is_same_v<Shape, Path> ? 1 : 0;

    template <auto read, const std::string_view& name>
    static Result<Datum> parse(std::string_view text, std::int32_t, const FormatSettings&,
                               std::string& bytes) {
        store_shape(TRY((ShapeReader(text, name).*read)()), bytes);
        return Datum();
    }
    static void print(Datum value, const FormatSettings& settings, std::string& out) {
        ShapePrinter(settings, out).print(load_shape<Shape>(value.as<std::string_view>()));
    }

    /// Sends a path's closed flag, the point count of a path or polygon, and then the coordinates.
    static void send(Datum value, std::string& out) {
        std::string_view stored = value.as<std::string_view>();
        out += stored.substr(0, kMark);
        stored.remove_prefix(kMark);
        if (kHasPoints) append_big(out, static_cast<std::int32_t>(stored.size() / sizeof(Point)));
        send_numbers(stored, out);
    }
    static Result<Datum> receive(std::string_view wire, std::int32_t, std::string& bytes) {
        if constexpr (kHasPoints) {
            if (wire.size() < kMark + sizeof(std::int32_t)) return truncated_binary();
            if (kMark) bytes += static_cast<char>(wire[0] != 0);
            const auto count = load_big<std::int32_t>(wire.data() + kMark);
            wire.remove_prefix(kMark + sizeof(std::int32_t));
            if (count <= 0 || static_cast<std::size_t>(count) > wire.size() / sizeof(Point) + 1) {
                return error(SqlState::kInvalidBinaryRepresentation,
                             "invalid number of points in external \"{}\" value",
                             kMark ? "path" : "polygon");
            }
            TRY(check_binary_size(wire, static_cast<std::size_t>(count) * sizeof(Point)));
            receive_numbers(wire, bytes);
        } else {
            TRY(check_binary_size(wire, sizeof(Shape)));
            receive_numbers(wire, bytes);
            TRY(check_shape(load_shape<Shape>(bytes)));
            if constexpr (std::is_same_v<Shape, Box>) {
                const Box box = load_shape<Box>(bytes);
                bytes.clear();
                store_shape(Box::of(box.high, box.low), bytes);
            }
        }
        return Datum();
    }

    /// Shapes have no ordering and no hashable equality.
    template <auto read, const std::string_view& name>
    static void describe(TypeInfo& type) {
        type.physical = Physical::kBytes;
        type.parse = parse<read, name>;
        type.print = print;
        type.receive = receive;
        type.send = send;
    }
};

constexpr std::string_view kPoint = "point", kSegment = "lseg", kBox = "box", kLine = "line",
                           kCircle = "circle", kPath = "path", kPolygon = "polygon";

}  // namespace

void describe_point(TypeInfo& type) {
    ShapeType<Point>::describe<&ShapeReader::point, kPoint>(type);
}
void describe_lseg(TypeInfo& type) {
    ShapeType<LineSegment>::describe<&ShapeReader::segment, kSegment>(type);
}
void describe_box(TypeInfo& type) {
    ShapeType<Box>::describe<&ShapeReader::box, kBox>(type);
}
void describe_line(TypeInfo& type) {
    ShapeType<Line>::describe<&ShapeReader::line, kLine>(type);
}
void describe_circle(TypeInfo& type) {
    ShapeType<Circle>::describe<&ShapeReader::circle, kCircle>(type);
}
void describe_path(TypeInfo& type) {
    ShapeType<Path>::describe<&ShapeReader::path, kPath>(type);
}
void describe_polygon(TypeInfo& type) {
    ShapeType<Polygon>::describe<&ShapeReader::polygon, kPolygon>(type);
}

}  // namespace aerolith
