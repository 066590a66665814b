#pragma once

#include "executor/statements/statement_context.h"
#include "functions/extensions/extensions.h"

namespace aerolith {

/// Makes the objects of an extension, and gives their OIDs.
Result<std::vector<Oid>> put_members(const AvailableExtension& source, Oid schema,
                                     StatementContext& context);

/// All at once: stored SQL over a type means something else without its operators.
Status move_members(const ExtensionDescriptor& extension, Oid schema, StatementContext& context);

}  // namespace aerolith
