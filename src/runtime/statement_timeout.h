#pragma once

namespace aerolith {

class CancelToken;

/// Resets `token` if a statement timeout is its only cancellation. A user's request that arrived before or after the
/// timeout stays in effect. Thread-safe. Defined in wait.cpp.
void dismiss_statement_timeout(CancelToken& token);

}  // namespace aerolith
