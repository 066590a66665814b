#pragma once

#include <string_view>

#include "common/result.h"

namespace aerolith {

class Backend;

/// Implements StatementContext::run_script().
Status run_extension_script(std::string_view sql, Backend& backend);

}  // namespace aerolith
