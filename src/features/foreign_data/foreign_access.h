#pragma once

#include "catalog/catalog.h"
#include "features/support/remote_connection.h"

// The parts of dblink, postgres_fdw and file_fdw that need the session.
namespace aerolith {

struct CopyOptions;
struct RemoteLinks;
class SessionContext;
class SessionTransaction;

/// Splits options of the form "name=value".
ForeignOptions split_foreign_options(const std::vector<std::string>& stored);
/// Returns the options of a server and of its user mapping for `role` or PUBLIC. Fails with 42704 without a mapping.
Result<ForeignOptions> mapped_server_options(Oid server, Oid role, const Catalog& catalog);
/// Converts the options of a table of file_fdw, and validates them as COPY does.
Result<CopyOptions> file_copy_options(const ForeignOptions& options);

/// Checks the first `count` values against the constraints of the domains in their type.
Status check_column_domains(const Vector& values, std::size_t count, EvalContext& context);

/// Returns the kernel of dblink_fdw_validator().
ScalarKernel dblink_validator();
/// Implements foreign_scan_routine(). The caller has checked the privileges on the table.
Result<std::unique_ptr<SetSource>> open_foreign_scan(std::span<const Value> arguments,
                                                     SessionContext& session,
                                                     SessionTransaction& transaction,
                                                     RemoteLinks& remote);

}  // namespace aerolith
