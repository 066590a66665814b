#pragma once

#include <optional>

#include "executor/triggers/trigger_call.h"
#include "functions/eval_context.h"

namespace aerolith {

/// A trigger function implemented in C++. Returns the row to write, or nullopt to skip the row.
using BuiltInTrigger = Result<std::optional<std::vector<Value>>> (*)(const TriggerCall& call,
                                                                     EvalContext& eval);
/// Returns the implementation of a function declared in functions/misc/trigger_list.cpp, or nullptr for any other
/// function.
BuiltInTrigger find_built_in_trigger(Oid function);

}  // namespace aerolith
