#pragma once

#include "ddl/statement_context.h"
#include "extensions/extensions.h"

namespace aerolith {

/// Creates the base types of a built-in extension in `schema`.
Status create_native_types(const BuiltInExtension& source, Oid schema, StatementContext& context);
/// Creates the native functions and their operators. Their types are looked up among the built-in types and the
/// extension's members, never in the search path. REQUIRES: the extension's script is running.
Status create_native_functions(const BuiltInExtension& source, Oid schema,
                               StatementContext& context);

}  // namespace aerolith
