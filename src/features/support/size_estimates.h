#pragma once

#include <optional>

#include "ddl/statement_context.h"

namespace aerolith {

/// Replaces the planner's estimates of a table's rows and of its pages of 8 kB, until the next ANALYZE. An absent
/// number keeps its value. Changes nothing if the number of rows is then unknown, which -1 stands for.
/// REQUIRES: the transaction holds the table's SHARE UPDATE EXCLUSIVE lock.
Status set_size_estimates(Oid table, std::optional<double> rows, std::optional<double> pages,
                          StatementContext& session);

}  // namespace aerolith
