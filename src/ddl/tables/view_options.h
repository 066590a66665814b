#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/option.h"

namespace aerolith {

/// Sets or resets the view options check_option, security_barrier and security_invoker. Every view acts as a security
/// barrier: a condition that could leak row contents is never evaluated before the view's own conditions
/// (planner/rules/condition_order.h).
Status change_view_options(RelationDescriptor& view, ast::List<ast::Option> options, bool resets,
                           StatementContext& context);

}  // namespace aerolith
