#pragma once

#include <map>

#include "common/oid.h"
#include "parser/jsonpath/json_path.h"

namespace aerolith {

/// Whether what a path finds may depend on the session's time zone: it converts dates and times, or
/// compares ones with a zone to ones without. `variables`: their types by name.
bool depends_on_zone(const JsonPathTree& path, const std::map<std::string, Oid>& variables);

}  // namespace aerolith
