#pragma once

#include <optional>

#include "executor/triggers/trigger_call.h"
#include "functions/eval_context.h"

namespace aerolith {

/// Gives the row to write; nothing: none is.
using BuiltInTrigger = Result<std::optional<std::vector<Value>>> (*)(const TriggerCall& call,
                                                                     EvalContext& eval);
/// Of a function of functions/misc/trigger_list.cpp; null: it is another.
BuiltInTrigger find_built_in_trigger(Oid function);

}  // namespace aerolith
