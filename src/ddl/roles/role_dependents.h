#pragma once

#include "ddl/statement_context.h"

namespace aerolith {

/// Fails with 2BP01 if the role is built in, or owns an object or has a privilege in any database.
Status check_no_dependents(const RoleDescriptor& role, StatementContext& context);

}  // namespace aerolith
