#pragma once

#include "ddl/statement_context.h"

namespace aerolith {

/// Fails with 0A000 if an index column of `type` would use a user-defined operator class: the one in `name` or, if
/// `name` is empty and the type has no order of its own, the type's default.
Status check_not_user_class(const ast::ObjectName& name, std::string_view method, Type type,
                            StatementContext& context);

/// Returns the user-defined operator class with this name, or null if there is none.
std::shared_ptr<const OperatorClassDescriptor> find_user_class(const ast::ObjectName& name,
                                                               std::string_view method,
                                                               StatementContext& context);

}  // namespace aerolith
