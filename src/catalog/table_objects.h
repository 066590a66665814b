#pragma once

#include "catalog/descriptors.h"

// Table objects are stored in their table's descriptor, and their names are unique only within that table. Each has the
// members `oid`, `name`, `comment`, `kCatalog` and `kWords`.
namespace aerolith {

/// Calls `visit(list)` with the vector of each kind of table object. Each vector is sorted by name.
void for_each_object_list(auto& relation, auto&& visit) {
    visit(relation.triggers);
    visit(relation.rules);
    visit(relation.policies);
}

/// Calls `visit(descriptor)` for each trigger, rule and policy of `relation`.
void for_each_table_object(auto& relation, auto&& visit) {
    for_each_object_list(relation, [&](auto& list) {
        for (auto& object : list) visit(object);
    });
}

}  // namespace aerolith
