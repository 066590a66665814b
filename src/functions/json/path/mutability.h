#pragma once

#include <map>

#include "common/oid.h"
#include "parser/jsonpath/json_path.h"

namespace aerolith {

/// Returns true if the result of `path` may depend on the session's time zone, because the path converts date/time
/// values or compares values with and without a time zone. `variables` maps variable names to their types.
bool depends_on_zone(const JsonPathTree& path, const std::map<std::string, Oid>& variables);

}  // namespace aerolith
