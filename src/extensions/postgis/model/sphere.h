#pragma once

#include <numbers>

#include "extensions/postgis/model/distance.h"
#include "extensions/postgis/model/vector3.h"

// Shapes on the unit sphere. Positions are longitudes and latitudes in degrees, and edges are the shorter arcs of great
// circles. The interior of a ring is the smaller of the two areas that it bounds.
namespace aerolith::postgis {

inline constexpr double kRadiansPerDegree = std::numbers::pi / 180;

/// Returns the geocentric unit vector of a position.
Vector3 direction_of(const Position& position);
Position position_of(const Vector3& direction);
/// Returns the angle between two unit vectors, in radians.
double angle_between(const Vector3& a, const Vector3& b);

/// Returns the geocentric bounds of all points of a geometry, or nullopt if it is empty.
std::optional<Bounds> geocentric_bounds(const Geometry& geometry);
/// Like shortest_span(), with the distance in radians.
std::optional<Span> shortest_spherical_span(const Geometry& a, const Geometry& b);
/// Returns whether no point of `b` is outside `a`. False if either is empty.
bool covers_on_sphere(const Geometry& a, const Geometry& b);

}  // namespace aerolith::postgis
