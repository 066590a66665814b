#pragma once

#include <cmath>
#include <functional>
#include <optional>
#include <vector>

#include "extensions/postgis/model/failure.h"

// The shapes of OGC Simple Features 1.2 and SQL/MM Part 3, as trees.
namespace aerolith::postgis {

/// The numbers are stored, and are part of the type modifier.
enum class Kind : std::uint8_t {
    kAny,
    kPoint,
    kLineString,
    kPolygon,
    kMultiPoint,
    kMultiLineString,
    kMultiPolygon,
    kCollection,
    kCircularString,
    kCompoundCurve,
    kCurvePolygon,
    kMultiCurve,
    kMultiSurface,
    kPolyhedralSurface,
    kTriangle,
    kTin,
};

/// Returns a name such as "MultiPolygon".
std::string_view name_of(Kind kind);
/// Returns the kind with this name in any case.
std::optional<Kind> kind_named(std::string_view name);
/// Returns the kind of collection for several shapes of `kind`.
Kind multi_kind(Kind kind);
/// Returns the kind of the parts that text formats write without a name, or kAny if there is none.
Kind plain_part_kind(Kind kind);
bool can_contain(Kind whole, Kind part);

/// An ordinate that the geometry lacks is 0.
struct Position {
    double x = 0, y = 0, z = 0, m = 0;

    double& operator[](int axis) { return axis == 0 ? x : axis == 1 ? y : axis == 2 ? z : m; }
    double operator[](int axis) const { return axis == 0 ? x : axis == 1 ? y : axis == 2 ? z : m; }
    bool operator==(const Position&) const = default;
};
using Positions = std::vector<Position>;

inline bool same_xy(const Position& a, const Position& b) {
    return a.x == b.x && a.y == b.y;
}
inline double distance_xy(const Position& a, const Position& b) {
    return std::sqrt((b.x - a.x) * (b.x - a.x) + (b.y - a.y) * (b.y - a.y));
}
inline double distance_xyz(const Position& a, const Position& b) {
    return std::sqrt((b.x - a.x) * (b.x - a.x) + (b.y - a.y) * (b.y - a.y) +
                     (b.z - a.z) * (b.z - a.z));
}
/// Returns a positive number if `p` is to the left of the line from `a` to `b`, and 0 if it is on the line.
inline double side_of(const Position& a, const Position& b, const Position& p) {
    return (b.x - a.x) * (p.y - a.y) - (b.y - a.y) * (p.x - a.x);
}
/// Returns the position at `fraction` of the way from `a` to `b`.
inline Position between(const Position& a, const Position& b, double fraction) {
    return {a.x + (b.x - a.x) * fraction, a.y + (b.y - a.y) * fraction,
            a.z + (b.z - a.z) * fraction, a.m + (b.m - a.m) * fraction};
}
/// Returns the fraction of the way from `a` to `b` at which the segment is nearest to `p` in the plane.
double nearest_fraction(const Position& a, const Position& b, const Position& p);

struct Bounds {
    Position low, high;

    /// Ignores ordinates that are NaN, unless all are.
    void add(const Position& position);
    bool overlaps(const Bounds& other, int axes = 2) const;
    bool contains(const Bounds& other, int axes = 2) const;
    /// Returns the distance to `other` in the plane.
    double gap_to(const Bounds& other) const;
    /// Returns the smallest enclosing box of single-precision numbers, which the box operators compare.
    Bounds rounded() const;
};

/// A point, line string or circular string has `points`, and every other kind has `parts`. The parts of a polygon or
/// triangle are its rings, as line strings. Only the root's SRID and dimensions are stored; decoding copies them to all
/// parts.
struct Geometry {
    Kind kind = Kind::kCollection;
    bool has_z = false, has_m = false;
    std::int32_t srid = 0;
    Positions points = {};
    std::vector<Geometry> parts = {};

    // These return a new geometry with the SRID and the dimensions of this one.
    Geometry like(Kind other, Positions positions = {}) const {
        return {other, has_z, has_m, srid, std::move(positions)};
    }
    Geometry with_parts(Kind other, std::vector<Geometry> all) const {
        return {other, has_z, has_m, srid, {}, std::move(all)};
    }
    Geometry point(const Position& position) const { return like(Kind::kPoint, {position}); }
    Geometry line(Positions positions) const {
        return like(Kind::kLineString, std::move(positions));
    }
    Geometry polygon(Positions shell) const;

    bool is(Kind other) const { return kind == other; }
    bool has_points() const {
        return is(Kind::kPoint) || is(Kind::kLineString) || is(Kind::kCircularString);
    }
    /// Returns whether the parts are independent shapes, and not rings or sections of a curve.
    bool is_multi() const;
    /// Returns whether the parts are geometries in their own right: true except for polygons, triangles and `has_points()`.
    bool has_members() const {
        return !has_points() && !is(Kind::kPolygon) && !is(Kind::kTriangle);
    }
    bool is_empty() const;
    /// Returns 0 for points, 1 for curves, 2 for surfaces, and the greatest dimension of its parts for a collection.
    int dimension() const;
    int ordinates() const { return 2 + has_z + has_m; }
    std::size_t point_count() const;
    /// Returns the first or the last position, or nullptr if the geometry is empty.
    const Position* first() const;
    const Position* last() const;
    /// Returns whether this geometry or a part at any depth is of the kind.
    bool includes(Kind other) const;

    /// Sets the SRID and the dimensions at all depths, and clears the ordinates that the geometry then lacks.
    void set_system(std::int32_t new_srid, bool z, bool m);
};

/// The deepest nesting of collections.
inline constexpr int kMaxDepth = 200;
void check_depth(int depth);

/// Calls `each` for every part that has `points`. `Shape` is Geometry or const Geometry.
template <class Shape, class Each>
void each_sequence(Shape& geometry, Each&& each) {
    if (geometry.has_points()) each(geometry);
    for (Shape& part : geometry.parts) each_sequence(part, each);
}
template <class Shape, class Each>
void each_position(Shape& geometry, Each&& each) {
    for (auto& position : geometry.points) each(position);
    for (Shape& part : geometry.parts) each_position(part, each);
}
/// Calls `each` for every point, curve and surface, at any depth of collections.
template <class Shape, class Each>
void each_shape(Shape& geometry, Each&& each) {
    if (!geometry.is_multi()) return void(each(geometry));
    for (Shape& part : geometry.parts) each_shape(part, each);
}

/// Returns the shapes of each_shape() that are not empty.
std::vector<Geometry> shapes_of(const Geometry& geometry);
/// Returns the most specific collection of `parts`, with the SRID and the dimensions of `model`.
Geometry collected(const Geometry& model, std::vector<Geometry> parts);
/// Like collected(), but returns a single part by itself.
Geometry simplest(const Geometry& model, std::vector<Geometry> parts);
/// Returns the simplest geometry with the same shapes: one shape, one homogeneous collection, or a collection of these.
Geometry homogenized(const Geometry& geometry);
/// Returns the rectangle as a clockwise polygon.
Geometry rectangle(const Geometry& model, const Bounds& bounds);

/// Returns nullopt for an empty geometry. Only an invalid polygon has holes that matter here.
std::optional<Bounds> bounds_of(const Geometry& geometry, bool with_holes = false);
/// Returns the area of a closed ring, which is negative if the ring is clockwise.
double signed_area(const Positions& ring);
double length_xy(const Positions& line);
bool is_closed(const Geometry& geometry, bool compares_z);
/// Returns whether a polyhedral surface or TIN has Z, and each of its edges belongs to exactly two faces.
bool encloses_volume(const Geometry& surface);
void reverse(Geometry& geometry);
/// Makes the shells of all polygons clockwise or counterclockwise, and their holes the opposite.
void orient(Geometry& geometry, bool is_clockwise);

/// Fails if a line has too few points, a ring is open, or a compound curve has a gap.
void check_structure(const Geometry& geometry);
void check_same_srid(std::int32_t one, std::int32_t other);
/// Fails unless the geometry is of this kind. `argument` describes it in the message.
void require_kind(const Geometry& geometry, Kind kind, std::string_view argument = "the argument");
[[noreturn]] void fail_kind(const Geometry& geometry);
/// Maps negative SRIDs to 0, and those above 999999 to the reserved range from 999000 on.
std::int32_t clamped_srid(std::int64_t srid);

}  // namespace aerolith::postgis
