#pragma once

#include <span>

#include "extensions/postgis/model/geometry.h"

// Coordinate reference systems and transformations, from the PROJ library. All functions are thread-safe.
namespace aerolith::postgis {

inline constexpr std::int32_t kWgs84 = 4326;

/// An ellipsoid of revolution, in metres.
struct Spheroid {
    double major_axis = 6378137, flattening = 1 / 298.257223563;

    /// Returns the sphere with the mean radius.
    Spheroid sphere() const { return {(2 * major_axis + major_axis * (1 - flattening)) / 3, 0}; }
};

/// An initial row of spatial_ref_sys.
struct ReferenceSystem {
    std::int32_t srid = 0;
    std::string_view authority, wkt, proj4;
    std::optional<Spheroid>
        spheroid;  ///< set if the coordinates are longitudes and latitudes in degrees
};

/// Returns the systems in the database of the PROJ that the server was built with, by ascending SRID.
std::span<const ReferenceSystem> built_in_systems();
/// Returns nullptr if the SRID is not built in.
const ReferenceSystem* find_built_in_system(std::int32_t srid);
/// Returns the definition of a built-in system for transform(), such as "EPSG:4326". Fails for other SRIDs.
std::string built_in_definition(std::int32_t srid);

/// Converts the coordinates between two systems, each given as an authority code, as WKT or as a PROJ string. The axis
/// order is always easting and northing. PROJ opens only its own data files, and never uses the network.
void transform(Geometry& geometry, const std::string& from, const std::string& to);

std::string_view proj_version();

}  // namespace aerolith::postgis
