#pragma once

#include "catalog/built_in_access.h"
#include "ddl/statement_context.h"

// Finds the built-in objects that GRANT and REVOKE name.
namespace aerolith {

/// A built-in function, type or language that is the target of GRANT or REVOKE.
struct BuiltInObject {
    AclKind kind;
    Oid oid;
    std::string_view word;  ///< the object kind in messages, e.g. "function"
    std::string name;
};

/// Returns the built-in function, type or language that `reference` names, or nullopt if it names none. Fails with
/// 42501 without USAGE on its schema, 42725 if the name is ambiguous, and 42704 or 42809 for an unknown or untrusted
/// language.
Result<std::optional<BuiltInObject>> find_built_in(ast::ObjectType type,
                                                   const ast::ObjectReference& reference,
                                                   StatementContext& context);
/// Returns the built-in functions of a schema that SQL can call.
std::vector<BuiltInObject> built_in_functions_of(Oid schema);
/// Returns the system table that `name` resolves to, or nullptr if there is none.
Result<const VirtualTable*> find_system_table(const ast::RelationName& name,
                                              StatementContext& context);

}  // namespace aerolith
