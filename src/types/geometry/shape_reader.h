#pragma once

#include "types/geometry/shapes.h"

namespace aerolith {

/// Reads shapes as PostgreSQL takes them: brackets around all, around each point, or none.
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
    /// `brackets`: [ ] may stand around all, and then it is open.
    Result<Points> points(std::size_t count, bool brackets);
    Result<Point> pair();
    Result<double> number();
    /// Of all points that the text could have; 0 when the numbers are odd.
    std::size_t count_points() const;

    void skip_spaces();
    bool at(char c) const { return rest_.starts_with(c); }
    bool skip(char c);
    /// Whether another parenthesis follows the one that the rest begins with.
    bool is_doubled() const;
    Error refused() const;
    Status finish();

    std::string_view text_, rest_, type_;
};

}  // namespace aerolith
