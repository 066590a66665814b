#pragma once

#include "common/scoped_value.h"

namespace aerolith {

/// The user-defined routines that a session is running. RoutineCalls maintains it.
struct CallStack {
    bool is_running() const { return depth > 0; }
    /// While the result lives, a trigger fails if require_trusted_trigger() rejects it. For background jobs, whose
    /// statements no user has chosen to run.
    [[nodiscard]] ScopedValue<bool> allow_only_trusted_triggers() { return {is_unattended, true}; }

    int depth = 0;
    bool is_unattended = false;  ///< whether allow_only_trusted_triggers() is in effect
};

}  // namespace aerolith
