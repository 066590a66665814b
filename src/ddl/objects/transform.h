#pragma once

#include "ddl/objects/objects.h"

namespace aerolith {

/// Resolves the TRANSFORM FOR TYPE clauses of a function in `language`, and returns the OIDs of their transforms. An
/// array type denotes its element type. Fails with 42704 if a transform does not exist.
Result<std::vector<Oid>> transforms_for(ast::List<const ast::TypeName*> types,
                                        std::string_view language, StatementContext& context);

/// Fails with 42501 unless the current role has the privileges of the owner of the transform's type.
Status require_owner_of_transform(const TransformDescriptor& transform, StatementContext& context);

}  // namespace aerolith
