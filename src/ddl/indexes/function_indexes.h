#pragma once

#include "ddl/statement_context.h"

namespace aerolith {

/// Rebuilds the indexes whose keys or predicates may call `function`, directly or through other functions and
/// operators, after its definition was replaced. Otherwise a later DELETE would compute a different key and leave a
/// stale index entry. Fails with 42501 unless the current role owns all affected tables, and with any error of an index
/// build.
Status rebuild_indexes_that_call(Oid function, StatementContext& context);

}  // namespace aerolith
