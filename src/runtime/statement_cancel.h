#pragma once

#include "runtime/wait.h"

namespace aerolith {

/// Returns the token of the statement that the calling fiber works for. Outside a statement,
/// returns a token that is never cancelled, and that the caller must not cancel either.
/// For waits below interfaces that pass no token, such as those of sequences and row ids.
CancelToken& statement_cancel_token();

}  // namespace aerolith
