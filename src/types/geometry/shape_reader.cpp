#include "types/geometry/shape_reader.h"

#include <algorithm>

#include "types/floating/floating.h"
#include "types/type_parts.h"

namespace aerolith {

void ShapeReader::skip_spaces() {
    while (!rest_.empty() && is_space(rest_.front())) rest_.remove_prefix(1);
}

bool ShapeReader::skip(char c) {
    const bool is_there = at(c);
    if (is_there) rest_.remove_prefix(1);
    return is_there;
}

Error ShapeReader::refused() const {
    return invalid_text(type_, text_);
}

Status ShapeReader::finish() {
    if (!rest_.empty()) return refused();
    return {};
}

Result<double> ShapeReader::number() {
    const std::string_view digits = rest_.substr(0, rest_.find_first_of(",()[]<>{}"));
    Result<double> number = parse_float<double>(trim_spaces(digits));
    if (!number.ok() && number.error().state() != SqlState::kNumericValueOutOfRange)
        return refused();
    if (!number.ok()) return number;
    rest_.remove_prefix(digits.size());
    return number;
}

Result<Point> ShapeReader::pair() {
    skip_spaces();
    const bool is_enclosed = skip('(');
    Point point;
    point.x = TRY(number());
    if (!skip(',')) return refused();
    point.y = TRY(number());
    if (is_enclosed && !skip(')')) return refused();
    if (is_enclosed) skip_spaces();
    return point;
}

bool ShapeReader::is_doubled() const {
    const std::size_t next = rest_.find_first_not_of(" \t\n\v\f\r", 1);
    return next != std::string_view::npos && rest_[next] == '(';
}

Result<ShapeReader::Points> ShapeReader::points(std::size_t count, bool brackets) {
    Points read;
    int depth = 0;
    skip_spaces();
    if (at('[')) {
        if (!brackets) return refused();
        read.is_open = true;
        ++depth;
        rest_.remove_prefix(1);
    } else if (at('(') && (is_doubled() || rest_.rfind('(') == 0)) {
        ++depth;
        rest_.remove_prefix(1);
        skip_spaces();
    }
    for (std::size_t i = 0; i < count; ++i) {
        read.points.push_back(TRY(pair()));
        skip(',');
    }
    for (; depth > 0; --depth) {
        if (!skip(')') && !(read.is_open && skip(']'))) return refused();
        skip_spaces();
    }
    return read;
}

std::size_t ShapeReader::count_points() const {
    const auto commas = static_cast<std::size_t>(std::ranges::count(text_, ','));
    return commas % 2 ? (commas + 1) / 2 : 0;
}

Result<Point> ShapeReader::point() {
    const Point point = TRY(pair());
    TRY(finish());
    return point;
}

Result<LineSegment> ShapeReader::segment() {
    const Points read = TRY(points(2, true));
    TRY(finish());
    return LineSegment{read.points[0], read.points[1]};
}

Result<Box> ShapeReader::box() {
    const Points read = TRY(points(2, false));
    TRY(finish());
    return Box::of(read.points[0], read.points[1]);
}

Result<Line> ShapeReader::line() {
    skip_spaces();
    if (!skip('{')) {
        const LineSegment on_it = TRY(segment());
        if (are_close(on_it.from, on_it.to))
            return Error(SqlState::kInvalidTextRepresentation,
                         "invalid line specification: must be two distinct points");
        return Line::through(on_it.from, on_it.to);
    }
    Line line;
    line.a = TRY(number());
    if (!skip(',')) return refused();
    line.b = TRY(number());
    if (!skip(',')) return refused();
    line.c = TRY(number());
    if (!skip('}')) return refused();
    skip_spaces();
    TRY(finish());
    if (are_close(line.a, 0.0) && are_close(line.b, 0.0))
        return Error(SqlState::kInvalidTextRepresentation,
                     "invalid line specification: A and B cannot both be zero");
    return line;
}

Result<Circle> ShapeReader::circle() {
    skip_spaces();
    const bool is_angular = skip('<');
    const bool is_enclosed = is_angular || (at('(') && is_doubled());
    if (is_enclosed && !is_angular) rest_.remove_prefix(1);
    Circle circle;
    circle.center = TRY(pair());
    skip(',');
    circle.radius = TRY(number());
    if (circle.radius < 0) return refused();
    if (is_enclosed && !skip(')') && !skip('>')) return refused();
    if (is_enclosed) skip_spaces();
    TRY(finish());
    return circle;
}

Result<Path> ShapeReader::path() {
    const std::size_t count = count_points();
    if (count == 0) return refused();
    skip_spaces();
    const bool is_lone = at('(') && rest_.rfind('(') == 0;
    if (is_lone) rest_.remove_prefix(1);
    Points read = TRY(points(count, true));
    if (is_lone && !skip(')')) return refused();
    if (is_lone) skip_spaces();
    TRY(finish());
    return Path{!read.is_open, std::move(read.points)};
}

Result<Polygon> ShapeReader::polygon() {
    const std::size_t count = count_points();
    if (count == 0) return refused();
    Points read = TRY(points(count, false));
    TRY(finish());
    return Polygon{std::move(read.points)};
}

}  // namespace aerolith
