#pragma once

#include "executor/statements/statement_context.h"

namespace aerolith {

/// Rules keep names as they were written: 0A000 if one names the object, or that column of it.
/// `change`: "rename"
Status check_no_rule_names(ObjectUse used, std::string_view change, StatementContext& context);

}  // namespace aerolith
