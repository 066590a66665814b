#pragma once

#include "ddl/extensions/extension.h"
#include "parser/ast/object.h"

namespace aerolith {

/// Returns the name of the installed extension that has `function` in PostgreSQL but not here, or an empty string. The
/// caller must have found that the function does not exist. A dump grants privileges on every member of an extension
/// if the schema had default privileges, so GRANT and REVOKE skip these functions.
std::string_view extension_that_omits(const ast::ObjectReference& function, CatalogView& context);

/// Returns whether `function` is qualified with pg_catalog and is one of the restricted functions of PostgreSQL 9.6 to
/// 18 that dumps grant to backup and monitoring roles. The caller must have found that the function does not exist.
bool is_omitted_administration_function(const ast::ObjectReference& function);

}  // namespace aerolith
