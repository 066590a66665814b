#pragma once

#include "extensions/extensions.h"

namespace aerolith {

/// Returns the extensions that CREATE EXTENSION can install, ordered by name.
std::vector<AvailableExtension> available_extensions();

/// Returns the entry for plpgsql, which is listed as an extension but is built into the server.
inline AvailableExtension plpgsql_extension() {
    return {"plpgsql", "1.0", "PL/pgSQL procedural language", {}};
}

}  // namespace aerolith
