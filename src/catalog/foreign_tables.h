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

/// Returns the value of the option `name` among `stored`, which have the form "name=value", or `fallback`.
std::string_view foreign_option(const std::vector<std::string>& stored, std::string_view name,
                                std::string_view fallback);
/// Returns an option of a foreign table, which defaults to that of its server, and then to `fallback`.
std::string_view table_or_server_option(const RelationDescriptor& table, std::string_view name,
                                        std::string_view fallback, const Catalog& catalog);

/// Returns the qualified and quoted name that a table of postgres_fdw has on the other server.
std::string remote_table_name(const RelationDescriptor& table, const Catalog& catalog);
/// Returns the quoted name that a column has on the other server.
std::string remote_column_name(const ColumnDescriptor& column);

/// Fails unless the rows of a foreign table can be changed. `event` is an event bit of TriggerDescriptor. The SQLSTATE is
/// 0A000 if the wrapper cannot write, and 55000 if it has no handler or if an option forbids the change.
Status check_foreign_change(const RelationDescriptor& table, std::uint8_t event,
                            const Catalog& catalog);

/// How a statement reaches the rows of a foreign table.
struct ForeignSource {
    Oid role = kInvalidOid;   ///< whose user mapping applies; kInvalidOid for the current role
    std::string remote_name;  ///< remote_table_name(), or empty unless the wrapper is postgres_fdw
    std::size_t batch_size = 1;  ///< the most rows in one remote INSERT
};

/// The arguments of foreign_scan_routine(). The values of the statement's parameters $1, $2, ... follow them.
/// For a file, the names of the columns that the plan reads follow as an array, and then three values for each comparison
/// that the plan will apply to the rows: the name of a column, the OperatorSpec::Kind, and a value or an array of
/// alternatives. A format may ignore them.
struct ForeignCall {
    enum Argument : std::uint8_t { kServer, kTable, kRole, kWrites, kSql, kFirstParameter };

    Oid server = kInvalidOid;
    Oid table =
        kInvalidOid;  ///< supplies the options; kInvalidOid if the statement is not about one table
    Oid role = kInvalidOid;  ///< as in ForeignSource
    /// If true, the statement runs to its end at once. Without RETURNING, it yields a row of NULLs for each changed row.
    bool writes = false;
    std::string sql = {};  ///< for file_fdw, empty or the folder to import

    std::vector<Value> arguments() const;
};

/// Returns the set-returning routine through which plans use foreign servers. SQL cannot name it. The caller defines the
/// columns of the result, and has checked the privileges on the tables.
const Routine& foreign_scan_routine();

}  // namespace aerolith
