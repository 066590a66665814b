#pragma once

#include "ddl/statement_context.h"

// User-defined operator classes in index and partition keys.
namespace aerolith {

/// Returns the operator or function with this number that the class or its family has for the class's type, or
/// kInvalidOid.
Oid class_member(const OperatorClassDescriptor& of, bool is_function, int number,
                 const Catalog& catalog);
/// Returns whether the equality of a B-tree or hash class is the built-in `=` of its type.
bool has_built_in_equality(const OperatorClassDescriptor& of, const Catalog& catalog);
/// Fails with 42804 unless the class is defined for `type`.
Status check_class_accepts(const OperatorClassDescriptor& chosen, Type type);

/// Validates `column.user_class`. Index entries are always in the built-in order of their type, so this warns, and fails
/// with 0A000 if the type has no such order or if the class would change which keys are duplicates.
Status accept_user_class(const IndexColumn& column, const IndexDescriptor& index,
                         StatementContext& context);

}  // namespace aerolith
