#pragma once

#include "executor/statements/statement_context.h"
#include "parser/ast/option.h"

namespace aerolith {

/// Sets or resets check_option, security_barrier and security_invoker. Every view is a barrier: a
/// condition that could tell of a row never overtakes the view's own (planner/rules/condition_order.h).
Status change_view_options(RelationDescriptor& view, ast::List<ast::Option> options, bool resets,
                           StatementContext& context);

}  // namespace aerolith
