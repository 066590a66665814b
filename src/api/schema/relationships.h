#pragma once

#include "api/schema/lineage.h"
#include "api/schema/model.h"

namespace aerolith::api::schema {

/// An exposed table or view of a model that is being built.
struct TracedTable {
    Table* table;
    const Lineage* lineage;

    const ColumnOrigin& origin(const Column& column) const {
        return lineage->columns[static_cast<std::size_t>(column.number - 1)];
    }
};

/// Sets the keys and relationships of `tables` from the constraints of the tables that their columns come from.
void add_keys_and_relationships(const Catalog& catalog, std::span<const TracedTable> tables);

}  // namespace aerolith::api::schema
