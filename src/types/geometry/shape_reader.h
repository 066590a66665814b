#pragma once

#include "types/geometry/shapes.h"

namespace aerolith {

/// Parses the text format of the geometric types. As in PostgreSQL, the brackets around the whole shape and around each
/// point are optional. `type` is the type name used in error messages.
class ShapeReader {
  public:
    ShapeReader(std::string_view text, std::string_view type)
        : text_(text), rest_(text), type_(type) {}

    Result<Point> point();
    Result<LineSegment> segment();
    Result<Box> box();
    Result<Line> line();
    Result<Circle> circle();
    Result<Path> path();
    Result<Polygon> polygon();

  private:
    struct Points {
        bool is_open = false;
        std::vector<Point> points;
    };
    /// Reads `count` points. If `brackets` is true, the list may be enclosed in [ ], which marks it as open.
    Result<Points> points(std::size_t count, bool brackets);
    Result<Point> pair();
    Result<double> number();
    /// Returns the number of points in the input, judging by its commas, or 0 if the number of coordinates is odd.
    std::size_t count_points() const;

    void skip_spaces();
    bool at(char c) const { return rest_.starts_with(c); }
    bool skip(char c);
    /// Returns true if the parenthesis at the start of the unread input is followed by another one.
    bool is_doubled() const;
    Error refused() const;
    Status finish();

    std::string_view text_, rest_, type_;
};

}  // namespace aerolith
