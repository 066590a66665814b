#pragma once

#include "executor/statements/statement_context.h"
#include "functions/extensions/extensions.h"

namespace aerolith {

/// Makes the objects of an extension, and gives their OIDs.
Result<std::vector<Oid>> put_members(const AvailableExtension& source, Oid schema,
                                     StatementContext& context);

}  // namespace aerolith
