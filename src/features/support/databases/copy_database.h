#pragma once

#include "features/support/databases/database_source.h"

namespace aerolith {

class SessionContext;

/// Creates a database with the contents of `source` under new OIDs and storage ids, and commits it. The work is one
/// transaction of a separate session without a client (see run_in_side_session()), and is listed as a job of the kind
/// `job_kind`.
///
/// `database` supplies the name, owner, privileges and settings; its OID, extensions and default
/// privileges are replaced. Fails with 42P04 if the name is taken. The caller checks privileges.
/// REQUIRES: the transaction of `caller` holds no lock on catalog rows.
Status copy_database(DatabaseSource& source, DatabaseDescriptor database, std::string job_kind,
                     SessionContext& caller);

}  // namespace aerolith
