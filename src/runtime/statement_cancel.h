#pragma once

#include "runtime/wait.h"

namespace aerolith {

struct StatementUse;

/// Returns the token of the statement that the calling fiber works for. Outside a statement, returns a token that is
/// never cancelled, and that the caller must not cancel either. Intended for code that must wait but is called through
/// an interface without a token parameter, such as the allocation of sequence values and row ids.
CancelToken& statement_cancel_token();

/// Returns the token of the statement `use`.
CancelToken& cancel_token_of(const StatementUse& use);

}  // namespace aerolith
