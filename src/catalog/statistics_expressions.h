#pragma once

#include "catalog/catalog.h"
#include "catalog/statistics_descriptor.h"

namespace aerolith {

/// Returns whether a statistics object of the table has an expression.
inline bool has_statistics_expressions(Oid table, const Catalog& catalog) {
    for (const auto& [oid, object] : catalog.objects<StatisticsDescriptor>())
        if (object->table == table && !object->expressions.empty()) return true;
    return false;
}

}  // namespace aerolith
