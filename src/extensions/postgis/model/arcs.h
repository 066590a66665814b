#pragma once

#include "extensions/postgis/model/geometry.h"

namespace aerolith::postgis {

/// A circular arc. Angles are in radians, counterclockwise from the x axis.
struct Arc {
    Position center;
    double radius = 0, start = 0;
    double sweep = 0;  ///< negative if the arc is clockwise

    /// Returns the arc from `a` through `b` to `c`, or nullopt if they are collinear. If `a` equals `c`, the arc is a
    /// counterclockwise circle with `b` opposite.
    static std::optional<Arc> through(const Position& a, const Position& b, const Position& c);

    double angle_of(const Position& position) const {
        return std::atan2(position.y - center.y, position.x - center.x);
    }
    /// Returns how far the arc turns until it reaches `angle`, from 0 to 2 pi.
    double turn_to(double angle) const;
    bool covers(double angle) const { return turn_to(angle) <= std::fabs(sweep); }
    Position at(double angle) const {
        return {center.x + radius * std::cos(angle), center.y + radius * std::sin(angle)};
    }
    /// Extends `bounds` to the points at which the arc is horizontal or vertical.
    void add_extremes(Bounds& bounds) const;
};

/// The arguments of ST_CurveToLine.
struct Linearization {
    enum Unit { kSegmentsPerQuadrant, kDeviation, kAngle };
    enum Flag { kSymmetric = 1, kKeepsAngle = 2 };
    double tolerance = 32;
    int unit = kSegmentsPerQuadrant, flags = 0;
};

/// Replaces arcs by line segments, and the curved kinds by their linear counterparts.
Geometry linearized(Geometry geometry, const Linearization& how = {});
/// Replaces runs of equally long segments on a circle by arcs.
Geometry with_arcs(Geometry geometry);
/// Returns the length of all curves and rings in the plane.
double curve_length(const Geometry& geometry);

}  // namespace aerolith::postgis
