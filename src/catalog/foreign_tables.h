#pragma once

#include "catalog/catalog.h"

namespace aerolith {

/// Returns the wrapper of an existing foreign server.
inline const ForeignWrapperDescriptor& wrapper_of_server(Oid server, const Catalog& catalog) {
    return *catalog.objects<ForeignWrapperDescriptor>().find(
        catalog.objects<ForeignServerDescriptor>().find(server)->wrapper);
}

/// The code that reads the tables of a wrapper.
enum class ForeignHandler : std::uint8_t { kNone, kPostgres, kFile };
/// Returns the handler of a server's wrapper. It is kNone unless the wrapper also has the matching validator, so that a
/// handler never sees options that the validator has not authorized.
ForeignHandler handler_of_server(Oid server, const Catalog& catalog);

/// Returns the error for an `operation` on the data of a foreign server: 55000 if its wrapper has no handler, and
/// otherwise 0A000.
Error foreign_access_error(std::string_view operation, Oid server, const Catalog& catalog);

/// Returns the set-returning routine through which plans read foreign tables. SQL cannot name it. Its arguments are the
/// table, and the role whose user mapping applies, or kInvalidOid for the current role.
const Routine& foreign_scan_routine();

}  // namespace aerolith
