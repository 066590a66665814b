#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/user_type.h"

namespace aerolith {

/// Returns an unnamed shell type. Fails with 42501 unless the current role is a superuser.
Result<TypeDescriptor> make_shell_type(StatementContext& context);
/// Creates the shell type that a function in C or an internal function returns, with a notice, and returns its OID.
Result<Oid> create_shell_for_result(const ast::TypeName& name, StatementContext& context);
/// Returns the shell type that `name` denotes, or kInvalidOid. The binder rejects such names.
Result<Oid> find_shell_type(const ast::TypeName& name, StatementContext& context);
/// Turns a shell type into a base type, and returns the command tag. Fails with 0A000 unless its functions are
/// LANGUAGE internal aliases of the functions of one built-in type.
Result<std::string> define_base_type(const ast::CreateTypeStatement& statement,
                                     StatementContext& context);

}  // namespace aerolith
