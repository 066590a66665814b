#pragma once

#include "executor/catalog/large_object_store.h"
#include "parser/ast/object.h"

namespace aerolith {

/// The large object that a statement names, to be changed.
Result<LargeObjectDescriptor> lock_large_object(const ast::ObjectReference& named,
                                                StatementContext& context);
/// 42501 "must be owner of large object 42" unless the current role is, or may act as, the owner.
Status require_owner(const LargeObjectDescriptor& object, StatementContext& context);

}  // namespace aerolith
