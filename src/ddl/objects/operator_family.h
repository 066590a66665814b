#pragma once

#include "ddl/statement_context.h"

namespace aerolith {

/// Returns the user-defined operator class of an index column of `type`, or kInvalidOid: the one in `name` or, if
/// `name` is empty, the type's default. Fails with 42704 if `method` is user-defined and has no such class.
Result<Oid> user_class_of_column(const ast::ObjectName& name, std::string_view method, Type type,
                                 StatementContext& context);

/// Returns the OID of a built-in or user-defined operator family. Fails with 42704.
Result<Oid> operator_family_named(const ast::ObjectName& name, std::string_view method,
                                  StatementContext& context);

/// Returns the name of the B-tree and hash operator classes that have the built-in order and equality of `type`.
std::string default_class_name(Type type);

/// Returns the user-defined operator class with this name, or null if there is none.
std::shared_ptr<const OperatorClassDescriptor> find_user_class(const ast::ObjectName& name,
                                                               std::string_view method,
                                                               StatementContext& context);

}  // namespace aerolith
