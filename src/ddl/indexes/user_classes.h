#pragma once

#include "catalog/class_members.h"
#include "ddl/statement_context.h"

// User-defined operator classes in index and partition keys.
namespace aerolith {

/// Fails with 42804 unless the class is defined for `type`.
Status check_class_accepts(const OperatorClassDescriptor& chosen, Type type);

/// Validates `column.user_class`. Index entries are always in the built-in order of their type, so this warns, and fails
/// with 0A000 for a GIN, BRIN or bloom index, or if the class would change which keys are duplicates.
Status accept_user_class(const IndexColumn& column, const IndexDescriptor& index,
                         StatementContext& context);

}  // namespace aerolith
