#pragma once

#include "parser/ast/alter_object.h"
#include "parser/ast/object.h"
#include "parser/ast/routine.h"
#include "parser/build/build_context.h"

namespace aerolith::build {

/// Builds one parameter of a function, procedure or aggregate.
ast::RoutineParameter routine_parameter(BuildContext& b, Cursor c);
/// Builds [NO] DEPENDS ON EXTENSION. The caller sets the object.
ast::AlterDependsStatement* depends_on_extension(BuildContext& b, ast::ObjectType type, Cursor c);
/// Reads RENAME TO, and builds that statement for `object`.
ast::RenameStatement* rename_object(BuildContext& b, ast::ObjectType type,
                                    const ast::ObjectReference& object, Cursor& c, int location);
/// Reads RENAME TO, OWNER TO or SET SCHEMA, and builds that statement for `object`.
const ast::Statement* alter_object(BuildContext& b, ast::ObjectType type,
                                   const ast::ObjectReference& object, Cursor& c, int location);

}  // namespace aerolith::build
