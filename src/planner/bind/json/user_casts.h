#pragma once

#include "common/result.h"
#include "planner/logical/expr.h"

namespace aerolith {

class BindContext;

/// Makes a call of to_json, json_agg or a related function use the user-defined casts to json of its arguments, and of
/// their elements and fields. Leaves any other call unchanged, as well as arguments without such a cast.
/// REQUIRES: `call` is a scalar, aggregate or window call of the function `function`.
Status apply_json_casts(BindContext& context, Oid function, Expr& call);

}  // namespace aerolith
