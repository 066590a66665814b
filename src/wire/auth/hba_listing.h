#pragma once

#include <string>
#include <vector>

#include "session/instance.h"

namespace aerolith {

/// Returns the rows of pg_hba_file_rules from the current contents of `file`, which the server may not have reloaded
/// yet. An invalid line yields a row with `error` set.
Result<std::vector<AccessRule>> list_access_rules(const std::string& file);

}  // namespace aerolith
