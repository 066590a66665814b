#pragma once

#include "common/result.h"
#include "parser/parser.h"

namespace aerolith {

class Backend;

/// Prepares a utility statement that frees space, if the disk is full; otherwise does nothing.
/// DROP, TRUNCATE, VACUUM and CHECKPOINT get the reserved space. A superuser's VACUUM also
/// discards the default history, with a NOTICE, and removes the files of dropped tables.
Status prepare_on_full_disk(const ast::Statement& statement, Backend& backend);

}  // namespace aerolith
