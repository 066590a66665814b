#pragma once

#include "parser/build/build_context.h"

namespace aerolith::build {

/// Builds the AST of a `statement` rule, by calling the function that builders.def lists for it.
const ast::Statement* statement(BuildContext& b, Cursor c);

/// Declares the builder of each statement. `c` iterates over the children of the statement's rule, which do not
/// include a leading CREATE, ALTER or DROP.
#define AEROLITH_BUILDER(rule, function) const ast::Statement* function(BuildContext& b, Cursor c);
#include "parser/build/builders.def"
#undef AEROLITH_BUILDER

}  // namespace aerolith::build
