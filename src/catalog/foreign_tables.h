#pragma once

#include "catalog/catalog.h"

namespace aerolith {

/// Returns the wrapper of an existing foreign server.
inline const ForeignWrapperDescriptor& wrapper_of_server(Oid server, const Catalog& catalog) {
    return *catalog.objects<ForeignWrapperDescriptor>().find(
        catalog.objects<ForeignServerDescriptor>().find(server)->wrapper);
}

/// Returns the error (55000) with which every access to the data of a foreign server fails.
inline Error no_handler(Oid server, const Catalog& catalog) {
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "foreign-data wrapper \"{}\" has no handler",
                 wrapper_of_server(server, catalog).name);
}
inline Error no_handler(const RelationDescriptor& table, const Catalog& catalog) {
    return no_handler(table.server, catalog);
}

}  // namespace aerolith
