#pragma once

#include "extensions/postgis/functions/call.h"

namespace aerolith::postgis {

/// Returns geometry, geography, box2d, box3d and spheroid.
std::vector<NativeType> spatial_types();
/// Returns the functions that decode a type modifier.
Definitions modifier_functions();

/// Returns how a GiST index bounds and searches the values of geometry or geography.
const SpatialClass& index_class(bool is_geography);

/// The SQL that CREATE EXTENSION runs before and after it creates the functions.
extern const std::string_view kPrologue, kScript;

}  // namespace aerolith::postgis
