#pragma once

#include "catalog/class_members.h"
#include "ddl/statement_context.h"

// User-defined operator classes in index and partition keys.
namespace aerolith {

/// Returns whether the class can index values of `type`.
bool class_accepts(const OperatorClassDescriptor& chosen, Type type);
/// Fails with 42804 unless the class is defined for `type`.
Status check_class_accepts(const OperatorClassDescriptor& chosen, Type type);

/// Gives the form kOpaque to the columns of a new index whose built-in keys are missing or would have the wrong equality.
/// Call it after choose_key_forms(). `excludes` is true for an exclusion constraint or a temporal key.
void choose_opaque_columns(IndexDescriptor& index, bool excludes, const Catalog& catalog);

/// Warns about the operators that the index cannot search for, because of user-defined classes and orders.
void warn_of_unused_classes(const IndexDescriptor& index, StatementContext& context);

}  // namespace aerolith
