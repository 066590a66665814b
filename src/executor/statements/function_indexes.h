#pragma once

#include "executor/statements/statement_context.h"

namespace aerolith {

/// Rebuilds the indexes whose keys or predicates may call the function, directly or through other
/// functions and operators, after its definition was replaced. Otherwise a later DELETE would
/// compute another key and leave the row's entry behind. Fails with 42501 unless the current
/// role owns all their tables, and with the errors of an index build.
Status rebuild_indexes_that_call(Oid function, StatementContext& context);

}  // namespace aerolith
