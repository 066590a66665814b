#pragma once

#include "catalog/catalog.h"

namespace aerolith {

/// Returns the error (55000) with which every read or write of a foreign table fails.
inline Error no_handler(const RelationDescriptor& table, const Catalog& catalog) {
    const Oid wrapper = catalog.objects<ForeignServerDescriptor>().find(table.server)->wrapper;
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "foreign-data wrapper \"{}\" has no handler",
                 catalog.objects<ForeignWrapperDescriptor>().find(wrapper)->name);
}

}  // namespace aerolith
