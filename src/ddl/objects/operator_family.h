#pragma once

#include "ddl/statement_context.h"

namespace aerolith {

/// Returns the user-defined operator class of an index column of `type`, or kInvalidOid: the one in `name` or, if
/// `name` is empty and the type has no order of its own, the type's default.
Oid user_class_of_column(const ast::ObjectName& name, std::string_view method, Type type,
                         StatementContext& context);

/// Returns the name of the B-tree and hash operator classes that have the built-in order and equality of `type`.
std::string default_class_name(Type type);

/// Returns the user-defined operator class with this name, or null if there is none.
std::shared_ptr<const OperatorClassDescriptor> find_user_class(const ast::ObjectName& name,
                                                               std::string_view method,
                                                               StatementContext& context);

}  // namespace aerolith
