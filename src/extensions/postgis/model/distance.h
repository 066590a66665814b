#pragma once

#include "extensions/postgis/model/geometry.h"

// Euclidean distances. The functions return nullopt if a geometry is empty or has no finite position, and fail for mixed
// SRIDs.
namespace aerolith::postgis {

/// A position on each of two geometries, and the distance between them.
struct Span {
    double distance = 0;
    Position from, to;
};

/// Returns the shortest span in the plane, or the first one that is at most `enough`. Arcs are measured exactly.
std::optional<Span> shortest_span(const Geometry& a, const Geometry& b, double enough = 0);
/// Returns the shortest span in space. A polygon counts as the plane that fits its shell best, and a closed
/// surface as a solid.
std::optional<Span> shortest_span_3d(const Geometry& a, const Geometry& b);
std::optional<Span> longest_span(const Geometry& a, const Geometry& b, bool in_space);

}  // namespace aerolith::postgis
