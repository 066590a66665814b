#pragma once

#include <functional>
#include <string>
#include <vector>

#include "common/result.h"

namespace aerolith {

/// One line of pg_ident.conf. If `error` is set, the line is invalid and the names are empty.
struct IdentFileRow {
    int line = 0;
    std::string map, system_user, role, error;
};
using IdentFileReader = std::function<Result<std::vector<IdentFileRow>>()>;

/// Supplies the rows of pg_ident_file_mappings, which is otherwise empty. REQUIRES: no session has started.
void install_ident_file_reader(IdentFileReader reader);

}  // namespace aerolith
