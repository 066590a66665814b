#pragma once

#include <string>

#include "common/result.h"

namespace aerolith {

/// Returns the absolute form of `path`, without symbolic links and without a trailing slash. The path need not exist.
Result<std::string> canonical_directory(const std::string& path);

/// Returns the path at which to build a copy of the data directory `source` before renaming it to `target`. Fails with
/// 55000 if that path or `target` exists, or if `target` is inside `source`. REQUIRES: `target` has no trailing slash.
Result<std::string> unfinished_copy_path(const std::string& source, const std::string& target);

}  // namespace aerolith
