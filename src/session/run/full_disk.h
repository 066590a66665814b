#pragma once

#include "common/result.h"
#include "parser/parser.h"

namespace aerolith {

class SessionContext;

/// Makes room for a utility statement that frees space, if the disk is full; otherwise does nothing. For DROP,
/// TRUNCATE, VACUUM and CHECKPOINT, releases the disk space that the node keeps in reserve. A superuser's VACUUM also
/// discards, with a NOTICE, the old row versions kept for AS OF SYSTEM TIME (except in tables with their own
/// retention), and removes the files of dropped tables.
Status prepare_on_full_disk(const ast::Statement& statement, SessionContext& session);

}  // namespace aerolith
