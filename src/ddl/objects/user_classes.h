#pragma once

#include "catalog/class_members.h"
#include "ddl/statement_context.h"

// User-defined operator classes in index and partition keys.
namespace aerolith {

/// Fails with 42804 unless the class can read values of `type`.
Status check_class_accepts(const OperatorClassDescriptor& chosen, Type type,
                           const Catalog& catalog);
/// Resolves the name of a B-tree or hash class that is not user-defined. Returns null for the class of an extension's type.
/// Fails with 42704 if the class does not exist, and with 42804 if it does not accept `type`.
Result<const OperatorClassDescriptor*> built_in_class_for(const ast::ObjectName& name,
                                                          std::string_view method, Type type,
                                                          const Catalog& catalog);

/// Gives the form kOpaque to the columns of a new index whose built-in keys are missing or would have the wrong equality.
/// Call it after choose_key_forms(). `excludes` is true for an exclusion constraint or a temporal key.
void choose_opaque_columns(IndexDescriptor& index, bool excludes, const Catalog& catalog);

/// Warns about the operators that the index cannot search for, because of user-defined classes and orders.
void warn_of_unused_classes(const IndexDescriptor& index, StatementContext& context);

}  // namespace aerolith
