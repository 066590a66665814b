#pragma once

#include "ddl/statement_context.h"
#include "extensions/extensions.h"

namespace aerolith {

/// Creates the member objects of an extension in `schema` and returns their OIDs.
Result<std::vector<Oid>> put_members(const AvailableExtension& source, Oid schema,
                                     StatementContext& context);

/// Moves all members of an extension to `schema`. They must move together, because stored SQL that uses a type would
/// change meaning without the type's operators.
Status move_members(const ExtensionDescriptor& extension, Oid schema, StatementContext& context);

}  // namespace aerolith
