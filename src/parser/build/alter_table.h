#pragma once

#include "parser/ast/object.h"
#include "parser/ast/table_ref.h"
#include "parser/build/build_context.h"

namespace aerolith::build {

/// Builds the statement for the alterRelationAction rules at `c`, which apply to `relation`.
const ast::Statement* alter_relation(BuildContext& b, ast::ObjectType type,
                                     const ast::RelationRef& relation, bool if_exists, Cursor& c);

}  // namespace aerolith::build
