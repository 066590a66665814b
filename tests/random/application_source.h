#pragma once

#include <string>
#include <vector>

#include "choices.h"

namespace aerolith::testing {

/// Returns the statements that create, fill and analyze the tables of a small shop. At scale 1 the
/// largest table has 24,000 rows.
std::vector<std::string> application_schema(unsigned scale);

/// Returns a query or change of those tables, of the kind that ORMs and job queues send. Its rows
/// have a total order, or there is only one.
std::string application_statement(Choices& choices, unsigned scale);

}  // namespace aerolith::testing
