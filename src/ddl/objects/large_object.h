#pragma once

#include "ddl/catalog/large_object_store.h"
#include "parser/ast/object.h"

namespace aerolith {

/// Locks the large object that a statement names and returns its latest descriptor. Fails with 42704 if it does not
/// exist.
Result<LargeObjectDescriptor> lock_large_object(const ast::ObjectReference& named,
                                                StatementContext& context);
/// Fails with 42501 ("must be owner of large object 42") unless the current role has the owner's privileges.
Status require_owner(const LargeObjectDescriptor& object, StatementContext& context);

}  // namespace aerolith
