#pragma once

#include <string>

#include "types/type.h"

namespace aerolith {

/// A column of the rows that COPY or a foreign table reads or writes.
struct CopyColumn {
    std::string name;
    Type type;
    bool has_default = false;
};

}  // namespace aerolith
