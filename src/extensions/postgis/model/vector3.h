#pragma once

#include "extensions/postgis/model/geometry.h"

namespace aerolith::postgis {

struct Vector3 {
    Vector3() = default;
    Vector3(double x, double y, double z) : x(x), y(y), z(z) {}
    Vector3(const Position& position)
        : x(position.x), y(position.y), z(position.z) {}  // NOLINT(google-explicit-constructor)

    Vector3 operator+(const Vector3& v) const { return {x + v.x, y + v.y, z + v.z}; }
    Vector3 operator-(const Vector3& v) const { return {x - v.x, y - v.y, z - v.z}; }
    Vector3 operator*(double factor) const { return {x * factor, y * factor, z * factor}; }
    double dot(const Vector3& v) const { return x * v.x + y * v.y + z * v.z; }
    Vector3 cross(const Vector3& v) const {
        return {y * v.z - z * v.y, z * v.x - x * v.z, x * v.y - y * v.x};
    }
    double length() const { return std::sqrt(dot(*this)); }
    /// Returns the zero vector for the zero vector.
    Vector3 unit() const { return length() > 0 ? *this * (1 / length()) : *this; }
    Position position() const { return {x, y, z}; }

    double x = 0, y = 0, z = 0;
};

}  // namespace aerolith::postgis
