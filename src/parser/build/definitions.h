#pragma once

#include "parser/ast/object.h"
#include "parser/ast/option.h"
#include "parser/build/build_context.h"

namespace aerolith::build {

/// Builds a reference to an operator or cast, which is identified by its two types.
ast::ObjectReference reference_by_types(BuildContext& b, Cursor c);
/// Consumes `FOR type LANGUAGE name`, and builds a reference to that transform.
ast::ObjectReference transform_reference(BuildContext& b, Cursor& c);
/// Builds a parenthesized list of `name = value` items, as in CREATE AGGREGATE.
ast::List<ast::Option> definition(BuildContext& b, Cursor c);

}  // namespace aerolith::build
