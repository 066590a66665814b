#pragma once

#include "parser/ast/object.h"
#include "parser/build/build_context.h"

namespace aerolith::build {

/// Reads the keywords that name a kind of object, such as MATERIALIZED VIEW.
ast::ObjectType object_type(Cursor& c);
/// Builds an object reference for each name of a nameList rule.
ast::List<ast::ObjectReference> references(BuildContext& b, Cursor c);
/// Reads an unqualified name as an object reference.
ast::ObjectReference plain_reference(BuildContext& b, Cursor& c);
/// Reads a possibly qualified name as an object reference.
ast::ObjectReference qualified_reference(BuildContext& b, Cursor& c);
/// Reads the number of a large object as an object reference.
ast::ObjectReference number_reference(BuildContext& b, Cursor& c);
/// Reads `name ON relation`, which identifies a trigger, policy or rule.
ast::ObjectReference reference_on_relation(BuildContext& b, Cursor& c);
/// Reads `name USING method`, which identifies an operator class or family.
ast::ObjectReference reference_with_method(BuildContext& b, Cursor& c);
/// Builds a function name with its optional argument types.
ast::ObjectReference function_reference(BuildContext& b, Cursor c);

/// Builds the kind and the name of an object from a commentTarget.
std::pair<ast::ObjectType, ast::ObjectReference> any_object(BuildContext& b, Cursor c);

}  // namespace aerolith::build
