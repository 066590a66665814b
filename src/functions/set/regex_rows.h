#pragma once

#include "functions/function.h"

namespace aerolith {

/// Implements regexp_matches(text, pattern [, flags]).
Result<std::unique_ptr<SetSource>> open_regexp_matches(EvalContext& context,
                                                       std::span<const Value> arguments);
/// Implements regexp_split_to_table(text, pattern [, flags]).
Result<std::unique_ptr<SetSource>> open_regexp_split(EvalContext& context,
                                                     std::span<const Value> arguments);

}  // namespace aerolith
