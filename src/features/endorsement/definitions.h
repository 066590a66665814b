#pragma once

#include <set>

#include "catalog/catalog.h"

namespace aerolith {

class StatementContext;
struct FinishedDefinition;

/// Returns the ids of the indexes that hold the rows, large values and index entries of the endorsed tables.
std::set<IndexId> endorsed_indexes(const Catalog& catalog);

/// Passes the option `endorsed` on to the children of the tables that a statement has changed. Fails with 0A000 if an
/// endorsed table gets a property that endorsement cannot protect. `is_enforced` is false if this cluster needs no
/// endorsements, which a warning then reports.
Status check_endorsed_definitions(const FinishedDefinition& statement, bool is_enforced,
                                  StatementContext& context);

}  // namespace aerolith
