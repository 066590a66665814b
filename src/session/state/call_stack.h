#pragma once

#include "common/scoped_value.h"

namespace aerolith {

struct LaterRuns;
namespace plpgsql {
struct Program;
}

/// The user-defined routines that a session is running. RoutineCalls maintains it.
struct CallStack {
    bool is_running() const { return depth > 0; }
    /// Returns the later calls of the function that is running, or nullptr if they are not known.
    LaterRuns* later_calls() const {
        return later.depth == depth && later.program ? later.runs : nullptr;
    }
    /// While the result lives, a trigger fails if require_trusted_trigger() rejects it. For background jobs, whose
    /// statements no user has chosen to run.
    [[nodiscard]] ScopedValue<bool> allow_only_trusted_triggers() { return {is_unattended, true}; }

    int depth = 0;
    bool is_unattended = false;  ///< whether allow_only_trusted_triggers() is in effect
    struct LaterCalls {
        LaterRuns* runs = nullptr;
        int depth = 0;  ///< the depth of the stack within the function
        const plpgsql::Program* program = nullptr;
    } later;
};

}  // namespace aerolith
