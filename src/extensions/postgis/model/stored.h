#pragma once

#include "extensions/postgis/model/geometry.h"

namespace aerolith::postgis {

enum class PointLocation { kOutside, kBoundary, kInside };

/// A view of a stored value of type geometry or geography. The format is little endian:
///   `srid i32 | kind u8 | flags u8 (1: z, 2: m, 4: empty, 8: strips) | [xmin, ymin, xmax, ymax f64] | body | [strips]`
/// Only a point and an empty geometry have no box. The body of a point is its ordinates, if any. Other bodies are a
/// `count u32` and either that many positions, or that many parts, each as `kind u8 | count u32 | ...`.
/// A polygon or multipolygon with a long ring ends with its strips: `ymin, ymax f64` for each 32 edges of each such ring,
/// and then their `count u32`. Geometries are equal if their bytes are.
class Stored {
  public:
    Stored() = default;
    explicit Stored(std::string_view bytes) : bytes_(bytes) {}

    /// Appends a geometry. Fails with 54000 beyond 1 GB.
    static void encode(const Geometry& geometry, std::string& out);
    Geometry decode() const;

    std::string_view bytes() const { return bytes_; }
    /// Returns the kind, the SRID and the dimensions, as a geometry without points or parts.
    Geometry header() const;
    std::int32_t srid() const;
    Kind kind() const { return static_cast<Kind>(bytes_[4]); }
    bool is_empty() const { return bytes_[5] & kEmpty; }
    /// Returns the exact bounds in the plane. REQUIRES: !is_empty().
    Bounds box() const;
    bool is_polygonal() const { return kind() == Kind::kPolygon || kind() == Kind::kMultiPolygon; }
    /// Locates a point without decoding. It is inside if it is in the shell of a polygon and in none of its holes.
    /// REQUIRES: is_polygonal() and !is_empty().
    PointLocation locate(const Position& point) const;

  private:
    enum Flag { kZ = 1, kM = 2, kEmpty = 4, kStrips = 8 };
    static constexpr std::size_t kHeaderBytes = 6, kBoxBytes = 32;

    std::string_view bytes_;
};

/// A value of type box2d or box3d, stored as the bytes of this struct. A box2d has z = 0.
struct SpatialBox {
    Bounds bounds;
    std::int64_t srid = 0;
};

/// Appends the ordinates that `model` has, as little-endian doubles.
void append_ordinates(const Position& position, const Geometry& model, std::string& out);

}  // namespace aerolith::postgis
