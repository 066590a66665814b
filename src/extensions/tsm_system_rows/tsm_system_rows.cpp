// The tsm_system_rows extension (PostgreSQL manual, F.46). It has no objects, and only enables TABLESAMPLE SYSTEM_ROWS,
// which planner/bind/from/from.cpp implements.
#include "extensions/support/definitions.h"

namespace aerolith {

BuiltInExtension tsm_system_rows_extension() {
    return {"tsm_system_rows", "1.0", "TABLESAMPLE method which accepts number of rows as a limit"};
}

}  // namespace aerolith
