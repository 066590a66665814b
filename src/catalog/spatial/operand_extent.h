#pragma once

#include "catalog/spatial/extent.h"

namespace aerolith {

/// Like extent_of(), for a value that is compared with an index column of the type `indexed`. The position of a string
/// depends on the collation of the indexed range type.
Extent operand_extent(Oid indexed, Oid type, Datum value);

}  // namespace aerolith
