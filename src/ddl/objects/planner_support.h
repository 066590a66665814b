#pragma once

#include "ddl/statement_context.h"

namespace aerolith {

/// Resolves the SUPPORT clause of a function. The planner never calls the result, which could only improve plans.
/// `schema` may be empty. Fails with 42883 if no such function takes `internal`, with 42P17 unless it also returns
/// `internal`, and with 42501 unless the current role is a superuser.
Result<Oid> planner_support_function(std::string_view schema, std::string_view name,
                                     StatementContext& context);

}  // namespace aerolith
